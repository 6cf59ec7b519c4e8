package io.tamada.dist.cluster.console;

import io.tamada.dcs.Json;

/// The JavaScript that the tests run in the console's page.
final class ConsoleScripts {

    /// The name of what has the keyboard.
    static final String FOCUSED =
            """
            const e = document.activeElement;
            return e === document.body ? 'the page' : (e.getAttribute('aria-label') || e.textContent || e.id).trim();
            """;

    /// Every visible text whose colour is too near to that of its ground: below 4.5 to 1, as WCAG
    /// 2.1 counts it at level AA. What can't be used at the moment is left out, as there.
    static final String PALE_TEXTS =
            """
            const channels = c => c.match(/[\\d.]+/g).map(Number);
            const light = c => {
              const [r, g, b] = channels(c).map(v => v / 255).map(v => v <= .03928 ? v / 12.92 : ((v + .055) / 1.055) ** 2.4);
              return .2126 * r + .7152 * g + .0722 * b;
            };
            const groundOf = e => {
              for (; e; e = e.parentElement) {
                const c = getComputedStyle(e).backgroundColor;
                if ((channels(c)[3] ?? 1) === 1) return c;
              }
              return 'rgb(255, 255, 255)';
            };
            const pale = [];
            const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
            while (walker.nextNode()) {
              const e = walker.currentNode.parentElement;
              if (!walker.currentNode.textContent.trim() || !e.getClientRects().length || e.disabled) continue;
              const style = getComputedStyle(e);
              const pair = [light(e instanceof SVGElement ? style.fill : style.color), light(groundOf(e))];
              const ratio = (Math.max(...pair) + .05) / (Math.min(...pair) + .05);
              if (ratio < 4.5) pale.push(`${walker.currentNode.textContent.trim()} (${ratio.toFixed(2)})`);
            }
            return pale.join('; ');
            """;

    /// Holds back the results of commands until `release()`, as if they took long.
    static final String SLOW_COMMANDS =
            """
            const fetch = window.fetch;
            window.release = () => { window.fetch = fetch; };
            window.fetch = async (url, options) => url.includes('/operations/') ? Response.json({ status: null }) : fetch(url, options);
            """;

    /// Collects in `shown` what the header says from now on.
    static final String WATCH_HEADER =
            """
            const header = document.querySelector('#summary'), outlook = document.querySelector('#failover');
            window.shown = new Set();
            for (const line of [header, outlook]) new MutationObserver(() => shown.add(line.textContent)).observe(line, { childList: true });
            """;

    /// Collects in `red` everything that is shown in red from now on.
    static final String WATCH_RED =
            """
            window.red = new Set();
            new MutationObserver(() => document.querySelectorAll('#summary.bad, #notices .bad, .member.bad, #results .bad').forEach(n => red.add(n.innerText)))
              .observe(document.body, { childList: true, subtree: true, attributeFilter: ['class'] });
            """;

    /// Names the colors of the summary, of the header's edge and of the leader's badge.
    static final String HEADER_COLORS =
            """
            return [['#summary', 'color'], ['header', 'borderBottomColor'], ['.leads .role', 'backgroundColor']].map(([selector, property]) => {
              const [r, g] = getComputedStyle(document.querySelector(selector))[property].match(/\\d+/g);
              return r - g > 40 ? 'red' : g - r > 40 ? 'green' : 'grey';
            }).join(' ');
            """;

    /// The colors of the lag chart's lines that its legend lacks.
    static final String LINES_WITHOUT_LEGEND =
            """
            const figure = document.querySelector('figure:has(#lag-chart)');
            return [...figure.querySelectorAll('path:not([d=""])')].map(line => line.classList[0]).filter(color => !figure.querySelector(`.key.${color}`)).join();
            """;

    /// The words of the values that are broken across lines.
    static final String BROKEN_WORDS =
            """
            const broken = [];
            for (const { firstChild: text } of document.querySelectorAll('dd, .lag strong, .changes td')) {
              for (const { 0: word, index } of text.data.matchAll(/[\\w.:]+/g)) {
                const range = new Range();
                range.setStart(text, index);
                range.setEnd(text, index + word.length);
                if (range.getClientRects().length > 1) broken.push(word);
              }
            }
            return broken.join();
            """;

    /// Makes each verdict call its leader missing, as one does that is read just after the list.
    static final String LEADER_LEAVES =
            """
            const fetch = window.fetch;
            window.fetch = async (url, options) => {
              const response = await fetch(url, options);
              if (!url.endsWith('/verdict')) return response;
              const verdict = await response.json();
              return Response.json({ ...verdict, missing: [verdict.leader] });
            };
            """;

    /// Draws a chart with many changes of the leader, and sets `overprinted` to the labels that
    /// overlap or leave it.
    static final String CROWDED_CHART =
            """
            window.overprinted = null;
            import('./charts.js').then(({ draw, walSeries }) => {
              const samples = Array.from({ length: 120 }, (_, i) =>
                ({ at: new Date(i * 5000).toISOString(), position: i, leader: `db-member-${Math.floor(i / 7) % 3}` }));
              const box = document.querySelector('#wal-chart');
              draw(box, 'WAL written', samples, walSeries(samples), '/s');
              const labels = [...box.querySelectorAll('text')].map(t => [t.textContent, t.getBoundingClientRect()]);
              const meet = (a, b) => a !== b && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
              const names = labels.filter(([text]) => text.startsWith('db-'));
              window.overprinted = !names.length ? 'no names' : names
                .filter(([, a]) => a.right > box.getBoundingClientRect().right || labels.some(([, b]) => meet(a, b))).map(([text]) => text).join();
            });
            """;

    private ConsoleScripts() {}

    /// An expression for the button of this name.
    static String button(String name) {
        return "[...document.querySelectorAll('button')].find(b => (b.getAttribute('aria-label') || b.textContent) === "
                + Json.compact(name)
                + ")";
    }
}
