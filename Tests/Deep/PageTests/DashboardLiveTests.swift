import Harness
import Testing

@testable import APIKit

/// The modules that keep names, alarms and the address current. Scripts answer a route by setting `routes[path]`.
@Suite(.drawsThePage) struct DashboardLiveTests {
    @Test func sharedStateStaysCurrent() async throws {
        try await inBrowser(FakeNode()) { browser, address in
            try await browser.command("Page.addScriptToEvaluateOnNewDocument", ["source": Self.spy])
            try await browser.open(address)
            try await browser.wait(until: "freshness.textContent.trim() === 'live' && page.firstChild")
            for script in [Self.alarms, Self.poller, Self.election, Self.longList, Self.names, Self.address] {
                let wrong = try await browser.failedChecks(of: script)
                #expect(wrong == [])
            }
        }
    }

    private static let spy = """
        Object.assign(window, { routes: {}, asked: [] });
        const real = fetch;
        window.fetch = async (path, options) => (asked.push(path), routes[path]?.(options) ?? real(path, options));
        window.Worker = class extends Worker {
            constructor(...all) { super(...all); asked.push('worker'); window.worker = this; }
        };
        """

    private static let alarms = """
        const { alarms } = await import(folder + 'live/alarms.js');
        same(asked.find(path => ['/alarms', '/names', 'worker'].includes(path)), '/alarms');
        const alarm = (id, priority, hour) => ({
            id, priority, device_id: priority, type: 't', state: 'open', what: 'far', reason: '', rev: 1, devices: 1,
            start: `2024-03-05T0${hour}:00:00Z`, end: null,
        });
        await alarms.refresh();
        let changes = 0;
        alarms.onChange(() => changes += 1);
        routes['/alarms'] = () => Response.json([alarm('a', 'low', 1), alarm('b', 'high', 3), alarm('c', 'high', 2), null]);
        await new Promise(resolve => alarms.onChange(resolve));
        await alarms.refresh();
        same([alarms.list.map(one => one.id), alarms.ofDevice('high').length, changes], 'c,b,a,2,1');
        routes['/alarms'] = () => Response.json({ detail: 'the store is away' }, { status: 503 });
        await alarms.refresh();
        same([alarms.list.length, alarms.trouble], '3,the store is away');
        delete routes['/alarms'];
        await alarms.refresh();
        same([alarms.list.length, alarms.trouble], '0,');
        const prompts = (cause) => new Promise((resolve, reject) => {
            alarms.refreshSoon = resolve;
            setTimeout(() => reject(new Error('no refresh after ' + cause)), 30000);
            cause();
        });
        await prompts(() => worker.dispatchEvent(new MessageEvent('message', { data: { kind: 'episodes', values: [] } })));
        await prompts(() => new BroadcastChannel('starling.news').postMessage('alarms'));
        """

    private static let poller = """
        const { Poller } = await import(folder + 'live/poller.js');
        let [count, told] = [0, () => {}];
        const poller = new Poller(async () => (count += 1, told(), true), { shown: 3600000 });
        await Promise.all([poller.run(), poller.run(), poller.now(), poller.now(), poller.now()]);
        check('calls during a request share one more', count === 2);
        await new Promise(resolve => { told = resolve; for (let call = 0; call < 100; call += 1) poller.soon(); });
        check('a burst causes one early request', count === 3);
        """

    private static let election = """
        const { Election } = await import(folder + 'live/election.js');
        const [a, b, c, d] = [...'abcd'].map(id => new Election(id));
        const run = (ticks, ...tabs) => {
            for (let tick = 0; tick < ticks; tick += 1) {
                for (const tab of tabs) tab.tick();
                for (const [sender, claim] of tabs.map(tab => [tab, tab.claim]))
                    for (const tab of tabs) if (claim && tab !== sender) tab.hear(claim);
                check('at most one leader', tabs.filter(tab => tab.isLeader).length <= 1);
            }
            return tabs.find(tab => tab.isLeader);
        };
        check('tabs that open together agree', run(3, a, b, c) === c);
        check('a new tab follows, even if it listens late', !run(2, d) && run(50, a, b, c, d) === c);
        check('a short stall changes nothing', !run(8, a, b, d) && run(1, a, b, c, d) === c);
        check('a hung leader is replaced', run(13, a, b) === b);
        check('and yields when it wakes', run(1, a, b, c) === b);
        a.left('c');
        check('a follower leaves unnoticed', run(5, a, b) === b);
        a.left('b');
        check('a leader that leaves is replaced at once', run(2, a) === a);
        """

    private static let longList = #"""
        const { readLongList } = await import(folder + 'live/long-list.js');
        const read = async text => {
            const items = [];
            return readLongList(new TextEncoder().encode(text), item => items.push(item)).then(() => JSON.stringify(items), error => error.name);
        };
        const items = Array.from({ length: 5000 }, (_, index) => ({ text: '"}],{\\ 牛🐄\\'.repeat(index % 5), more: [{ index }] }));
        const long = [{ text: 'x'.repeat(50000) }];
        for (const list of [[], items, long]) for (const indent of [0, 1]) check('whole', await read(JSON.stringify(list, null, indent)) === JSON.stringify(list));
        for (const text of ['', '{}', '<html>', JSON.stringify(long).slice(0, -1), JSON.stringify(items).slice(0, 99999)]) same(await read(text), 'SyntaxError');
        """#

    private static let names = """
        const { Names } = await import(folder + 'live/names.js');
        const names = new Names();
        const body = JSON.stringify([null, { device_id: 'odd', name: 7, metrics: [null] }, ...Array.from({ length: 10000 }, (_, index) => ({
            device_id: 'd' + index, name: `Kühlstraße Ψυγείο 牛乳 ${index}`, place: `Hall ${index % 20}/Line ${index % 200}`, labels: { make: 'Acme Køl Łódź' },
            metrics: [...'tuvwx'].map(type => ({ type, name: 'Température', unit: '°C' })),
        }))]);
        routes['/names'] = ({ headers }) => headers['If-None-Match'] === '"1"' ? new Response(null, { status: 304 }) : new Response(body, { headers: { ETag: '"1"' } });
        const parse = JSON.parse;
        let longest = 0;
        JSON.parse = text => (longest = Math.max(longest, text.length), parse(text));
        await names.refresh();
        JSON.parse = parse;
        check('megabytes are read in slices', body.length > 3e6 && longest < 1e5);
        await names.refresh();
        routes['/names'] = () => new Response('', { status: 503 });
        await names.refresh();
        same([names.revision, names.device('d9999'), names.metric('d1', 't'), names.unit('d1', 't')], '1,Kühlstraße Ψυγείο 牛乳 9999,Température,°C');
        same([names.device('odd'), names.device('__proto__'), names.metric('d1', 'other'), names.unit('odd', 't')], 'odd,__proto__,other,');
        same([names.places().length, names.places().slice(0, 3), names.places()[22]], '220,Hall 0,Hall 0/Line 0,Hall 0/Line 20,Hall 2');
        check('places below', names.inPlace('d1', 'Hall 1') && !names.inPlace('d10', 'Hall 1'));
        for (const words of ['', 'KUHLSTRASSE hall', 'ψυγειο', '牛', 'acme kol lodz temperature', 'flow d1']) check(words, names.matches('d1', words, ['flow']));
        check('every word must match', !names.matches('d1', 'hall boiler'));
        routes['/names'] = () => Response.json([{ device_id: 'a', place: 'Barn / East' }, { device_id: 'b', place: 'barn/east/' }]);
        await names.refresh();
        same([names.device('d1'), names.places(), names.place('b'), names.inPlace('b', ' BARN/')], 'd1,Barn,Barn/East,Barn/East,true');
        """

    private static let address = """
        const { setQuery, currentQuery } = await import(folder + 'parts/address.js');
        const shown = document.getElementById('page').firstChild;
        setQuery({ q: 'a?b&c #牛', type: 'Hall 1' });
        setQuery({ type: '', from: 0 }, { push: true });
        same([...currentQuery()], 'q,a?b&c #牛,from,0');
        check('the page stays', shown.isConnected);
        await new Promise(resolve => { addEventListener('hashchange', resolve); history.back(); });
        same(currentQuery().get('type'), 'Hall 1');
        """
}
