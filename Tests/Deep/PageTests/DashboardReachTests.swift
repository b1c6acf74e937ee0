import Harness
import Ports
import Telemetry
import Testing

@testable import APIKit

/// Whether a fault reaches a person, as the page tells it. Scripts answer a route by setting `routes[path]`.
@Suite(.drawsThePage) struct DashboardReachTests {
    @Test func thePageSaysWhyAnAlarmMightReachNobody() async throws {
        let (node, nas) = (FakeNode(), DeviceID(unchecked: "nas"))
        node.change { state in
            state.names = state.names.applying([
                NameEntry(nas, .place, "Barn/Loft"), NameEntry(nas, .unit(Metric(unchecked: "disk[sda1]")), "GB"),
            ])
            state.limits = [("a", "d*k", "barn"), ("b", "disk", nil), ("c", "disk", "Yard"), ("d", "dsk", nil)].map {
                AlarmLimit(id: $0, metric: Metric(unchecked: $1), place: $2, low: nil, high: 8, priority: .high)
            }
        }
        try await inBrowser(node) { browser, address in
            try await browser.resize(390, 844, isDark: false)
            try await browser.command("Emulation.setLocaleOverride", ["locale": "en-GB"])
            try await browser.command("Emulation.setTimezoneOverride", ["timezoneId": "UTC"])
            try await browser.command("Page.addScriptToEvaluateOnNewDocument", ["source": Self.spy])
            try await browser.open(address)
            try await browser.wait(until: "page.firstChild")
            for script in [
                Self.banner, Self.deliveries, Self.urgent, Self.seriesSilence, Self.limits, Self.system, Self.changes,
                Self.warnings,
            ] {
                let wrong = try await browser.failedChecks(of: Self.helpers + script)
                #expect(wrong == [])
                #expect(try await browser.audit() == [])
            }
        }
    }

    private static let spy = """
        window.routes = { '/receivers': [], '/mutes': [] };
        const real = fetch;
        window.fetch = async (path, options) => {
            const answer = typeof routes[path] === 'function' ? routes[path](options) : routes[path];
            return answer instanceof Response ? answer : answer ? Response.json(answer) : real(path, options);
        };
        """

    private static let helpers = """
        const { alarms } = await import(folder + 'live/alarms.js');
        const find = selector => document.querySelector(selector);
        const text = selector => find(selector)?.checkVisibility() ? find(selector).innerText : '';
        const until = async (holds, tries = 1500) => {
            while (!holds()) {
                if (tries-- === 0) throw new Error(`never ${holds}: ${document.body.innerText}`);
                await new Promise(resolve => setTimeout(resolve, 20));
            }
        };
        const poll = () => document.dispatchEvent(new Event('visibilitychange'));
        const show = list => (routes['/alarms'] = list, alarms.refresh());
        const at = time => `2020-03-05T${time}:00Z`;
        const alarm = (id, more) => ({
            id, rev: 1, device_id: id, type: 't', priority: 'high', state: 'open', what: 'limit', reason: '', devices: 1,
            start: at('07:55'), end: null, ...more,
        });
        const phone = { name: 'phone', form: 'ntfy', state: 'ok', waiting: 0, last_error: null, rules: ['night: only high'] };

        """

    private static let banner = """
        await until(() => text('#banner').startsWith('No receiver'));
        routes['/receivers'] = () => new Response('', { status: 503 });
        await (poll(), until(() => text('#banner') === ''));
        routes['/receivers'] = [{ ...phone, state: 'failing', waiting: 23, last_error: '<b>401</b>' }];
        routes['/mutes'] = [{ device_id: null, type: null, until: null, reason: 'cleaning' }];
        await (poll(), until(() => text('#banner')));
        same(text('#banner'), 'All alarms are muted until further notice. Receiver phone is failing, 23 messages waiting: <b>401</b>.');
        """

    private static let deliveries = """
        const to = (receiver, state, time, detail = '') => ({ receiver, state, at: time && at(time), detail });
        await show([alarm('a', { limit_since: at('08:14'), deliveries: [to('phone', 'waiting', null)] }), alarm('b')]);
        same(text('[data-of=a] .alarm-start'), 'since 5 Mar 2020, 08:14');
        const top = () => find('[data-of=b]').offsetTop, before = top();
        find('[data-of=b]').dispatchEvent(new PointerEvent('pointermove'));
        await show([alarm('a', { limit_since: at('08:14'), deliveries: [
            to('phone', 'sent', '07:55'), to('mail', 'sent', '09:00', 'its end'), to('vet', 'held', '06:00', 'by the rule "x"'),
            to('boss', 'failing', '07:56', '550 5.4.5'), to('c', 'muted', null, 'cleaning'), to('d', 'muted', null, 'cleaning'),
        ] }), alarm('b')]);
        const line = () => [...find('.alarm-delivery').children].map(one => one.innerText.replace('5 Mar 2020, ', '')).join('|');
        same(line(), 'sent to phone 07:55|its end sent to mail 09:00|boss: failing: 550 5.4.5|muted: cleaning|vet: held until 06:00 by the rule "x"');
        same(top(), before);
        document.body.dispatchEvent(new PointerEvent('pointermove'));
        await until(() => top() > before);
        const held = detail => ['x', 'y', 'z'].map(name => to(name, 'held', null, detail));
        for (const [deliveries, words] of [
            [held('by the rule "x"'), 'Nobody was told|not for 3 receivers'],
            [held('because it belongs to the demo'), 'Nobody was told|3 receivers: held because it belongs to the demo'],
            [held('because the alarm of t tells of this device'), '3 receivers: held because the alarm of t tells of this device'],
            [[...held('by the rule "x"'), to('phone', 'waiting', null)], 'phone: waiting|not for 3 receivers'],
        ]) {
            await show([alarm('a', { deliveries })]);
            await until(() => line() === words);
        }
        """

    private static let urgent = """
        const many = (count, name, more) => Array.from({ length: count }, (_, index) => alarm(name + index, more));
        const rows = list => document.querySelectorAll(`${list} .alarm`).length;
        const low = many(60, 'low', { priority: 'low' });
        await show([...many(9, 'high'), ...low, alarm('over', { state: 'unseen', end: at('08:00') }), ...many(3, 'gone', { what: 'silence' })]);
        find('.missing summary').click();
        same([rows('.open-alarms'), rows('.missing'), find('.missing').open, text('[data-of=over] .where')], '10,3,true,over');
        find('.open-alarms .alarm-more').click();
        same([rows('.open-alarms'), document.activeElement.textContent.slice(0, 3)], '60,low');
        await show(many(1, 'gone', { what: 'silence', priority: 'low' }));
        find('.missing summary').click();
        check('a low alarm may be folded', !find('.missing').open);
        await show(many(1, 'gone', { what: 'silence' }));
        check('a high one unfolds again', find('.missing').open);
        """

    private static let seriesSilence = """
        const finding = { kind: 'silence', of_series: true, interval: 60 };
        await show([alarm('tank', { what: 'silence', cause: 'silence', type_name: 'Probe', unit: '°C', finding })]);
        same([text('.missing'), text('.open-alarms .alarm-metric'), text('[data-act=accept]')], ',Probe,');
        check(text('.sentence'), text('.sentence').includes('tank, Probe, no readings of this metric since'));
        const { metricOf } = await import(folder + 'device/events.js');
        same([metricOf(alarms.list[0]), metricOf(alarm('tank', { what: 'silence' }))], 't,');
        """

    private static let limits = #"""
        const limit = (id, type, more) => ({ id, type, devices: '*', place: null, low: null, high: 8, for: '1m', priority: 'high', covers: 2, ...more });
        routes['/limits'] = [limit('a', 'd*k', { place: 'barn' }), limit('b', 'disk'), limit('c', 'disk', { place: 'Yard' }), limit('d', 'dsk', { covers: 0, warning: 'check the type' })];
        routes['/names'] = [{ device_id: 'nas', place: 'Barn/Loft' }];
        routes['/devices/nas'] = { types: ['disk[sda1]'] };
        routes['/receivers'] = [phone];
        await (await import(folder + 'live/names.js')).names.refresh();
        await (poll(), until(() => !text('#banner').includes('failing')));
        location.hash = '#/device/nas';
        await until(() => text('.limit-key'));
        same([...document.querySelectorAll('.limit-key')].map(one => one.textContent.split('priority · ')[1]), 'every d*k · all devices · in barn,every disk · all devices');
        find('.limit-key').click();
        same(text('.editor-held'), '');
        find('[name=priority]').value = 'medium';
        find('[name=priority]').dispatchEvent(new Event('change'));
        same(text('.editor-held'), 'The rule “night: only high” can hold back a medium alarm from phone.');
        let saved;
        routes['/limits/a'] = ({ body }) => limit('a', 'd*k', { ...(saved = JSON.parse(body)), covers: 0, warning: 'check the place' });
        find('.editor form').requestSubmit();
        await until(() => text('.note').includes('check the place'));
        same([saved.type, saved.place, saved.priority], 'd*k,barn,medium');
        """#

    private static let changes = #"""
        const { changeText, lossText } = await import(folder + 'changes/words.js');
        const plain = words => words.replace(/[\u2066-\u2069]/g, '');
        const told = (...edits) => plain(changeText({ edits, edits_total: edits.length }, 10));
        const fitting = { by: ['b'], at: [at('07:00')], match: ['old=t\nnew=TempF\nold_unit=°C\nnew_unit=°F'] };
        same(told({ kind: 'fitting', subject: 'a', old: null, new: fitting }, { kind: 'name', subject: 'b', field: 'name', old: null, new: 'Tank' }),
            'b will replace a from 5 Mar 2020, 07:00. t (°C) goes on as TempF (°F).');
        same(told({ kind: 'fallback', subject: '', old: null, new: { receiver: ['phone'] } }), 'Fallback: set to “phone”.');
        routes['/limits?device_id=b'] = [{ id: 'x', type: 't', devices: '*', low: null, high: -15, for: '0s', priority: 'high',
            metrics: ['TempF'], converted: [{ type: 'TempF', low: null, high: 5 }] }];
        same(plain(await lossText({ device_id: 'b', type: 'TempF', what: 'no_limit', limit: 'x' })),
            'TempF of b loses the limit “Warn above 5 at once · high priority”.');
        location.hash = '#/protection';
        await until(() => text('.explore [data-gap=nobody] a').includes('nas'));
        """#

    private static let warnings = """
        const { reachTrouble } = await import(folder + 'alarms/banner.js');
        for (const [state, words] of [['held', 'Nobody was told.'], ['sent', 'The fallback was told.']]) {
            await show([alarm('a', { untaken: true, deliveries: [{ receiver: 'phone', state, at: at('07:55'), detail: '' }] })]);
            const said = reachTrouble({ receivers: [phone], mutes: [] }).text;
            check(said, said.startsWith('No receiver takes the high alarm') && said.endsWith(words));
        }
        await show([]);
        const { sendEdit } = await import(folder + 'live/edits.js');
        const asked = [];
        const edit = sendEdit('/devices/a/replace', async path => (asked.push(path), Response.json({ loses: [], loses_total: 0, needs_key: ['b'] })));
        await until(() => text('dialog[open]').includes('must make a new key'));
        same(asked.length, 1);
        find('dialog[open] [value=yes]').click();
        await edit;
        same(asked.length, 2);
        """

    private static let system = """
        routes['/protection?limit=200'] = { total: 2, gaps: [
            { what: 'idle_limit', device_id: null, type: 'dsk', limit: 'd', fault: true },
            { what: 'nobody', device_id: 'nas', type: 't', hours: ['00:00-06:00'], fault: false }] };
        location.hash = '#/cluster';
        await until(() => text('[data-gap=idle_limit]').includes('The limit d watches nothing'));
        same(text('[data-gap=nobody]'), '');
        find('.protection summary').click();
        check('the quiet hours', text('[data-gap=nobody]').includes('00:00-06:00'));
        await until(() => text('.health-sentence').includes('muted'));
        check('a mute is not well', find('.health').dataset.level !== 'well');
        check('the rules', text('[data-receiver=phone]').includes('night: only high'));
        location.hash = '#/limits';
        await until(() => text('.limit-list li'));
        check('a useless limit comes first', text('.limit-list li').includes('check the type'));
        routes['/limits/d'] = ({ method }) => (same(method, 'DELETE'), routes['/limits'].pop());
        find('.limit-list button').click();
        find('dialog [value=yes]').click();
        await until(() => !find('[data-limit=d]'));
        """
}
