import { embeddedPage } from '../../../runtime/http/embedded-page.ts'
import { DRAWING_FUNCTIONS } from './drawing.ts'
import { RingPage } from './ring-page.ts'

const STYLE = `
:root { color-scheme: light dark; --paper: #fff; --ink: #1c2024; --muted: #60646c; --line: #e4e6ea; --panel: #f6f7f9;
  --well: #2a7e3b; --silent: #c62a2f }
@media (prefers-color-scheme: dark) { :root { --paper: #15171a; --ink: #edeef0; --muted: #a0a5ad; --line: #2b2f35;
  --panel: #1d2024; --well: #63c174; --silent: #ff8b7f } }
* { box-sizing: border-box }
body { margin: 0 auto; max-width: 80rem; padding: .8rem 1.2rem; background: var(--paper); color: var(--ink);
  font: 15px/1.45 system-ui, sans-serif }
h1 { font-size: 1.2rem; margin: 0 } h2 { font-size: 1rem; margin: .8rem 0 .2rem }
header { display: flex; flex-wrap: wrap; gap: .2rem 1.2rem; align-items: baseline }
#state { margin: 0; flex: 1 1 16rem } .well { color: var(--well) } .silent { color: var(--silent) }
.top { display: grid; grid-template: auto 1fr / 21rem minmax(0, 1fr); gap: 0 1.5rem }
figure { grid-row: 1 / 3; margin: .8rem 0 0 } figcaption { color: var(--muted); font-size: .85em }
svg { display: block; width: 100% } td svg { width: .8rem }
.box { overflow: auto } #history .box { max-height: 12rem } #held .box { max-height: max(18rem, calc(100vh - 31rem)) }
@media (max-width: 52rem) { .top { grid-template: none / minmax(0, 1fr) } figure { grid-row: auto; max-width: 17rem; margin: .5rem auto 0 } }
table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums }
th, td { text-align: left; vertical-align: top; padding: .12rem .6rem .12rem 0; border-bottom: 1px solid var(--line);
  unicode-bidi: isolate; white-space: nowrap }
th { position: sticky; top: 0; background: var(--paper) }
#items td:nth-child(-n + 2) { min-width: 9rem; overflow-wrap: anywhere }
thead { color: var(--muted) } th { font-weight: normal } #items td:nth-child(-n + 2) > * { white-space: pre-wrap }
code { font-size: .85em; overflow-wrap: anywhere } #copies td > * { white-space: pre-wrap; overflow-wrap: anywhere }
#place { margin: .4rem 0 } #found { background: var(--panel); padding: .1rem .8rem .6rem; margin-top: .8rem; border-radius: 5px }
#found th { background: var(--panel) }
a { color: inherit } button, input { font: inherit; color: inherit; background: var(--panel); border: 1px solid var(--line);
  border-radius: 5px; padding: .2rem .6rem; margin: .3rem .3rem 0 0 } input { width: 14rem; max-width: 60vw }
:focus-visible { outline: 2px solid #3f74c4; outline-offset: 1px }
tr.silent td:not(:has(a, span)) { font-weight: bold } tr.silent svg { opacity: .35 } .stale .top, .stale #held, #found.stale table { opacity: .6 }
#place code { white-space: pre-wrap } #looked { margin: .3rem 0 0; font-size: .85em } #looked:not(.silent) { color: var(--muted) }
#state { overflow-wrap: anywhere } #copies td:last-child { min-width: 5.5rem } #copies td > div { max-height: 12rem; overflow: auto }
@media (max-width: 36rem) { body { padding: .8rem } table { font-size: .85rem } th, td { padding-right: .4rem; white-space: normal }
  td a, td span { overflow-wrap: anywhere } #items td:nth-child(-n + 2) { min-width: 5.5rem } input { font-size: 16px } }
#none { color: var(--muted) } [hidden] { display: none }
`

const BODY = `
<header><h1>Ring</h1><p id="state" role="status">…</p>
<form id="search"><input id="key" aria-label="Key" placeholder="Key" autocomplete="off"><button>Find</button></form></header>
<main id="main">
<section id="found" hidden><p id="place" role="status"></p>
<div id="copies-box" class="box"><table><thead><tr><th>name</th><th>address</th><th>role</th><th>values</th></tr></thead><tbody id="copies"></tbody></table></div>
<p id="looked"></p><button id="close" type="button">Close</button></section>
<div class="top">
<figure><svg id="ring" viewBox="-92 -92 184 184" role="img" aria-label="The ring"></svg>
<figcaption>Each arc is a range of keys in its node's colour, and ends at a token. The ticks inside show where this node stores items.</figcaption></figure>
<section><h2>Nodes</h2>
<div class="box" tabindex="0"><table><thead><tr><th></th><th>name</th><th>status</th><th>address</th><th>share</th><th>tokens</th></tr></thead>
<tbody id="members"></tbody></table></div></section>
<section id="history"><h2 id="changes">Membership changes</h2>
<div class="box" tabindex="0"><table><thead><tr><th>time</th><th>change</th><th>name</th><th>address</th><th>tokens</th></tr></thead>
<tbody id="events"></tbody></table></div></section>
</div>
<section id="held"><h2 id="count">Stored on this node</h2>
<div class="box" tabindex="0"><table><thead><tr><th>key</th><th>values</th><th>position</th><th></th></tr></thead>
<tbody id="items"></tbody></table></div>
<p id="none">No items.</p>
<button id="first" type="button" hidden>First page</button><button id="next" type="button" hidden>Next page</button></section>
</main>
<noscript>This page needs JavaScript.</noscript>
`

/** A node's live status page: the ring, the stored items and the membership history. */
export const ringPage = embeddedPage({
  title: 'Ring',
  style: STYLE,
  body: BODY,
  script: `'use strict'
${[...DRAWING_FUNCTIONS, RingPage].map(String).join('\n')}
new RingPage(document, window, { sharesOf, coloursOf, drawRing })
`,
})
