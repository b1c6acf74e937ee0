"""The checks of check_receivers.py."""

import contextlib
import datetime
import itertools
import json
import re
import subprocess
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from live import services
from live.node import Node, temporary_node
from live.servers import Alertmanager, mail_server, notification
from live.services import Service, chats, phones, serving
from live.waiting import expect, wait_until

PUBLIC_URL = "https://plant.example/starling"
NAME = "=cmd|' /C calc'!A0 <!channel> <@1> *Tank* _3_ [x](http://e.example) `a` \"b\" \\ & @everyone 🐄"
PLACE = "Barn/<b>North</b>"
SENTENCE = f"Milk of {NAME} in {PLACE}: 9.25 °C, above the limit of 8 °C."
ENDING = f"Milk of {NAME} in {PLACE}: the alarm is over after 2 min. At its worst it was 9.25 °C."
# The limit's off-delay is a minute, so an end that lies further back is sent at once.
BACK_SECONDS = 100
FLEET = 1_000
BEGUN = int(time.time())


def send(node: Node, devices: list[str], value: float, back: float = 0) -> None:
    metrics = [{"type": "temperature", "value": value}]
    stamp = BEGUN - back if back else time.time()
    node.ask(
        "POST",
        "/data",
        json.dumps([{"device_id": d, "timestamp": stamp, "metrics": metrics} for d in devices]).encode(),
    )


def set_limit(node: Node, name: str, devices: str, priority: str) -> None:
    limit = {"type": "temperature", "devices": devices, "high": 8, "for": "0s", "priority": priority}
    node.ask("PUT", f"/limits/{name}", json.dumps(limit).encode())


def name_tank(node: Node, device: str, back: float) -> None:
    send(node, [device], 4, back)
    node.wait_for(
        "the device was not stored", "PATCH", f"/devices/{device}", json.dumps({"name": NAME, "place": PLACE}).encode()
    )
    node.ask("PATCH", f"/devices/{device}/metrics/temperature", json.dumps({"name": "Milk", "unit": "°C"}).encode())


def wait_for_all(by_name: dict[str, Service], count: int) -> None:
    for name, service in by_name.items():
        wait_until(f"{name} has {count} messages", lambda s=service: len(s.taken) >= count or s.faults)  # type: ignore[misc]
        expect(f"what {name} refused", service.faults, [])


def every_form_tells_start_and_end(program: str, folder: str) -> str:
    with contextlib.ExitStack() as stack:
        by_name, addresses = chats(stack)
        by_sms, numbers = phones(stack)
        by_name |= by_sms
        boxes = stack.enter_context(mail_server(folder))
        boxes.busy = 1
        hooks = ",".join([*addresses, *numbers, "mailto:anna@farm.example"])
        flags = [f"--webhook={hooks}", f"--smtp={boxes.address()}", f"--public-url={PUBLIC_URL}/"]
        node = stack.enter_context(temporary_node(program, flags, None))
        set_limit(node, "cold", "*", "high")
        name_tank(node, "tank_3", BACK_SECONDS + 180)
        send(node, ["tank_3"], 9.25, BACK_SECONDS + 120)
        wait_for_all(by_name, 1)
        send(node, ["tank_3"], 4, BACK_SECONDS)
        wait_for_all(by_name, 2)
        wait_until("both mails have come", lambda: len(boxes.mails) >= 2)
        texts = {name: [message.text for message in service.taken] for name, service in by_name.items()}
        texts["mail"] = [mail.get_content() for mail in boxes.mails]
    link = f"{PUBLIC_URL}/#/device/tank%5F3?type=temperature"
    for name, (start, end) in texts.items():
        acknowledging = [set(re.findall(re.escape(PUBLIC_URL) + r"/seen/\S+", text)) for text in (start, end)]
        expect(f"the links that acknowledge in {name}", [len(links) for links in acknowledging], [1, 0])
        if name in by_sms:
            expect(f"the start in {name}", start.split("\n")[0], "Urgent alarm: " + SENTENCE.replace("°", ""))
            expect(f"the end in {name}", end, ENDING.replace("°", ""))
            continue
        expect(f"{start!r} from {name} has the sentence and the link", SENTENCE in start and link in start, True)
        expect(f"{end!r} from {name} has the sentence and the link", ENDING in end and link in end, True)
        if name != "pagerduty":
            expect(f"the alarm's number in {name}", end.split("\nAlarm ")[1][:8], start.split("\nAlarm ")[1][:8])
    for name, key in (("ntfy", "sequence_id"), ("pagerduty", "dedup_key")):
        expect(f"the number of values of {key}", len({message.body[key] for message in by_name[name].taken}), 1)
    expect("PagerDuty's actions", [m.body["event_action"] for m in by_name["pagerduty"].taken], ["trigger", "resolve"])
    first, second = boxes.mails
    expect(
        "the subjects", [first["Subject"], second["Subject"]], [f"{w}: {NAME}, Milk" for w in ("Urgent alarm", "Ended")]
    )
    expect("the id of the mail that was deferred", boxes.deferred[0]["Message-ID"], first["Message-ID"])
    expect("the thread of the end", second["References"], first["References"])
    return f"{len(texts)} forms told a start and an end under one id, with names intact"


def alertmanager_fires_until_the_end(program: str, folder: str, hold: float) -> str:
    with serving(notification) as told:
        manager = Alertmanager(folder, told)
        with temporary_node(program, [f"--webhook=alertmanager+{manager.url}?team=dairy"], None) as node:
            set_limit(node, "cold", "*", "high")
            name_tank(node, "tank", 700)
            with manager.running():
                send(node, ["tank"], 9.25, 600)
                wait_until("Alertmanager has notified", lambda: told.taken)
                (alert,) = manager.firing()
            expect(f"whether {alert} has the sentence", alert["annotations"]["summary"].startswith(SENTENCE), True)
            expect("the label of the address", alert["labels"]["team"], "dairy")
            lasts = datetime.datetime.fromisoformat(alert["endsAt"]).timestamp() - time.time()
            expect("whether the alert outlasts a day without repetition", lasts > 86_400, True)
            # Both lose their memory. Only a repetition from the stored alarm can restore the alert.
            node.kill_and_restart()
            with manager.running():
                wait_until("the alert is repeated", manager.firing)
                begun = time.monotonic()
                while time.monotonic() < begun + hold:
                    send(node, ["tank"], 9.25, 500)
                    own = [a["fingerprint"] for a in manager.firing() if a["labels"]["alertname"] == "StarlingAnomaly"]
                    expect("what is firing", own, [alert["fingerprint"]])
                    time.sleep(1)
                before = [message.text for message in told.taken]
                send(node, ["tank"], 4, BACK_SECONDS)
                wait_until("Alertmanager has told the end", lambda: told.taken[-1].text == "resolved")
    expect("the notifications before the end", set(before), {"firing"})
    expect(
        "the alerts notified", {a["fingerprint"] for m in told.taken for a in m.body["alerts"]}, {alert["fingerprint"]}
    )
    return f"Alertmanager kept one alert firing through two restarts and {hold:.0f} s, then resolved it"


def troubled_receivers_lose_nothing(program: str, folder: str) -> str:
    with contextlib.ExitStack() as stack:
        by_name, addresses = chats(stack)
        mended = threading.Event()
        stack.callback(mended.set)
        by_name["ntfy"].mood = lambda _: None if mended.is_set() else (502, {}, {})
        by_name["slack"].mood = lambda _: None if mended.is_set() else (429, {"Retry-After": "3"}, {})
        by_name["telegram"].mood = lambda _: None if mended.is_set() else (429, {}, {"parameters": {"retry_after": 3}})
        by_name["discord"].mood = lambda _: None if mended.is_set() or not mended.wait() else (504, {}, {})
        node = stack.enter_context(temporary_node(program, ["--webhook=" + ",".join(addresses)], None))
        set_limit(node, "cold", "*", "high")
        devices = ["a", "b", "c"]
        send(node, devices, 9, BACK_SECONDS + 1)
        wait_for_all({"pagerduty": by_name["pagerduty"]}, 3)
        send(node, devices, 4, BACK_SECONDS)
        wait_for_all({"pagerduty": by_name["pagerduty"]}, 6)
        for name in ("slack", "telegram"):
            requests = by_name[name].requests
            wait_until(f"{name} was asked three times", lambda r=requests: len(r) >= 3)  # type: ignore[misc]
            shortest = min(later.time - earlier.time for earlier, later in itertools.pairwise(requests))
            expect(f"whether the pause of {shortest:.1f} s is what {name} asked for", shortest >= 3, True)
        node.kill_and_restart()
        mended.set()
        wanted = {message.delivery for message in by_name["pagerduty"].taken}
        for name, service in by_name.items():
            wait_until(f"{name} has all", lambda s=service: {m.delivery for m in s.taken} >= wanted)  # type: ignore[misc]
            expect(f"the ids that {name} saw", {message.delivery for message in service.requests}, wanted)
    return "receivers that failed, hung or answered 429 got all 6 messages across a kill; a sound one was not held up"


def refusals_and_returns_are_told(program: str, folder: str) -> str:
    with serving(services.webhook) as hook, mail_server(folder) as boxes:
        hook.mood = lambda _: (404, {}, {}) if len(hook.requests) == 1 else None
        boxes.busy, boxes.refusal = 1, "550 5.4.5 Daily user sending limit exceeded."
        flags = [f"--webhook={hook.url},mailto:anna@farm.example", f"--smtp={boxes.address()}"]
        with temporary_node(program, flags, None) as node:
            set_limit(node, "cold", "*", "high")
            for count, (value, back) in enumerate([(9, BACK_SECONDS + 1), (4, BACK_SECONDS), (9, 0)], start=1):
                send(node, ["tank"], value, back)
                wait_until(f"both have {count}", lambda c=count: min(len(hook.taken), len(boxes.mails)) >= c)  # type: ignore[misc]
    expect("the events", [message.body["event"] for message in hook.taken], ["start", "end", "start"])
    expect("the id of the refused message", hook.requests[0].delivery, hook.taken[0].delivery)
    expect("the id of the refused mail", boxes.deferred[0]["Message-ID"], boxes.mails[0]["Message-ID"])
    return "a 404 and a mail server's 550 were retried, and an alarm that returned was told again"


def a_fleet_fails_in_one_message(program: str, folder: str) -> str:
    with (
        serving(services.slack) as chat,
        temporary_node(program, [f"--webhook=slack+{chat.url}/services/T/B/X"], None) as node,
    ):
        devices = [f"tank-{number}" for number in range(FLEET)]
        set_limit(node, "cold", "*", "high")
        send(node, devices, 4, 1)
        send(node, devices, 9)
        wait_for_all({"slack": chat}, 1)
        # A later alarm marks the point by which any message about a single tank would have come.
        node.ask("PUT", "/limits/last", json.dumps({"type": "level", "high": 1, "for": "0s"}).encode())
        node.ask("POST", "/write", b"level,device=last value=2")
        wait_until("the later alarm has come", lambda: "of last" in chat.taken[-1].text)
    expect("the number of messages before the later alarm", len(chat.taken) - 1, 1)
    wanted = f"{FLEET:,} devices showed unusual values together"
    expect(f"{chat.taken[0].text!r} counts all", wanted in chat.taken[0].text, True)
    return f"{FLEET} devices that failed together were one message"


def rules_choose_the_receivers(program: str, folder: str) -> str:
    def told(service: Service) -> list[str]:
        return sorted(f"{m.body['device_id']} {m.body['event']}" for m in service.taken)

    with serving(services.webhook) as phone, serving(services.webhook) as barn, serving(services.webhook) as log:
        hour = datetime.datetime.now(datetime.UTC).hour
        rules = f"phone: {(hour - 1) % 24}:00-{(hour + 2) % 24}:00: only high, barn: only place barn"
        flags = [
            f"--webhook=phone={phone.url},barn={barn.url},{log.url}",
            f"--webhook-rules={rules}",
            "--time-zone=UTC",
        ]
        with temporary_node(program, flags, None) as node:
            set_limit(node, "urgent", "yard", "high")
            set_limit(node, "mild", "tank", "low")
            name_tank(node, "tank", BACK_SECONDS + 2)
            send(node, ["tank", "yard"], 9, BACK_SECONDS + 1)
            wait_until("the starts have come", lambda: phone.taken and barn.taken and len(log.taken) >= 2)
            # The next sender must find out from the store which receiver has heard of which alarm.
            node.kill_and_restart()
            send(node, ["tank", "yard"], 4, BACK_SECONDS)
            wait_until("the ends have come", lambda: all("end" in " ".join(told(s)) for s in (phone, barn)))
            wait_until("all has come", lambda: len(set(told(log))) == 4)
    expect("what the phone got", set(told(phone)), {"yard end", "yard start"})
    expect("what the barn got", set(told(barn)), {"tank end", "tank start"})
    return "rules by hour, priority and place chose the receivers of starts and ends, across a kill"


def the_test_command_says_what_came_back(program: str, folder: str) -> str:
    def test(status: int, words: str, *arguments: str) -> None:
        result = subprocess.run([program, "alerts", "test", *arguments], capture_output=True, text=True, timeout=120)
        said = result.stdout + result.stderr
        expect(f"the result of {arguments}, {said!r},", (result.returncode, words in said), (status, True))
        secrets = (services.BOT_TOKEN, services.TWILIO_TOKEN, services.GATEWAY_KEY, "ss%2F")
        expect("the secrets that are printed", [secret for secret in secrets if secret in said], [])

    with contextlib.ExitStack() as stack:
        by_name, addresses = chats(stack)
        _, numbers = phones(stack)
        for address in addresses + numbers:
            test(0, "took the test message", address)
        test(1, "Cannot handle /…?key=…", numbers[0].replace("/send", "/sent"))
        test(64, "teams+https://", by_name["teams"].url + services.WORKFLOW)
        test(1, "chat not found", addresses[3].replace("-1001", "7"))
        with open(f"{folder}/node.json", "w") as file:
            json.dump({"webhook": [f"phone={addresses[0]}"]}, file)
        test(0, "phone (", "phone", "--config", file.name)
        test(64, "there are phone", "pager", "--config", file.name)
        to = "mailto:anna@farm.example"
        starttls, implicit, plain = (
            stack.enter_context(mail_server(folder, tls)) for tls in ("starttls", "implicit", "none")
        )
        test(0, "250 2.0.0 Queued", to, "--smtp", implicit.address("smtps"))
        test(0, "250 2.0.0 Queued", to, "--smtp", f"smtp://127.0.0.1:{plain.port}?tls=off")
        test(1, "check the user and the password", to, "--smtp", starttls.address(password="wrong"))
        test(1, "a relay", to, "--smtp", starttls.address(password="microsoft"))
        test(1, "No such mailbox", "mailto:gone@farm.example", "--smtp", starttls.address())
        test(1, "sslrootcert", to, "--smtp", starttls.address().split("?")[0])
        test(1, "tls=off", to, "--smtp", plain.address())
        expect("the mails taken", [len(boxes.mails) for boxes in (starttls, implicit, plain)], [0, 1, 1])
    return "the test message reached every form and named each refusal"


def check(program: str, hold: float) -> None:
    checks = [
        lambda program, folder: alertmanager_fires_until_the_end(program, folder, hold),
        troubled_receivers_lose_nothing,
        every_form_tells_start_and_end,
        refusals_and_returns_are_told,
        a_fleet_fails_in_one_message,
        rules_choose_the_receivers,
        the_test_command_says_what_came_back,
    ]
    with contextlib.ExitStack() as stack, ThreadPoolExecutor(len(checks)) as pool:
        folders = [stack.enter_context(tempfile.TemporaryDirectory(prefix="starling-receivers-")) for _ in checks]
        for result in [pool.submit(one, program, folder) for one, folder in zip(checks, folders, strict=True)]:
            print(result.result(), flush=True)
