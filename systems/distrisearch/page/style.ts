export const STYLE = `
:root { color-scheme: light dark; --paper: #fff; --ink: #1c2024; --muted: #60646c; --line: #e4e6ea; --edge: #8b8f97;
  --panel: #f6f7f9; --link: #2456a6; --mark: #ffe9a8; --well: #2a7e3b; --silent: #c62a2f }
@media (prefers-color-scheme: dark) { :root { --paper: #15171a; --ink: #edeef0; --muted: #a0a5ad; --line: #2b2f35;
  --edge: #71767f; --panel: #1d2024; --link: #8fb8f6; --mark: #5c4a12; --well: #63c174; --silent: #ff8b7f } }
* { box-sizing: border-box }
body { margin: 0 auto; max-width: 80rem; padding: .8rem 1.2rem 3rem; background: var(--paper); color: var(--ink);
  font: 15px/1.5 system-ui, sans-serif }
p, ul, ol, dl, dd { margin: 0; padding: 0; list-style: none } h1 { font-size: 1.2rem; margin: 0 } h2 { font-size: 1rem; margin: 0 }
h1 a, #state { display: inline-flex; align-items: center; min-height: 44px; color: inherit; text-decoration: none }
header { display: flex; flex-wrap: wrap; justify-content: space-between; gap: 0 1.2rem }
#session { display: flex; flex-wrap: wrap; align-items: center } #who { margin-right: .5rem; overflow-wrap: anywhere } #session button { padding: .3rem .5rem }
#login p { flex-basis: 100% } #login p:empty { margin-top: -.5rem } #account-news { margin-bottom: .6rem; overflow-wrap: anywhere } code { color: var(--ink); font-size: .93em; display: inline-block }
@media (max-width: 40rem) { #login label { flex-basis: 100% } #session { font-size: .9em } #session button { padding: .3rem .35rem } }
 #login:not([hidden]) { display: flex; flex-wrap: wrap; align-items: end; gap: .5rem; margin-bottom: 1rem }
.guest .for-users, .guest #state, .guest #hits .danger, .unidentified .for-users { display: none }
a { color: var(--link) } .muted { color: var(--muted) } .well, #state.well { color: var(--well) } .failed, #state.failed { color: var(--silent) }
main { display: grid; gap: 1rem 2.5rem; grid-template-columns: minmax(0, 1fr) }
@media (min-width: 64rem) { main { grid-template: auto auto 1fr / minmax(0, 1fr) 23rem } #search { grid-column: 1 / -1 }
  #uploads, #results { grid-column: 1 } #ring { grid-area: 2 / 2 / span 2 } }

input, select, button { font: inherit; color: inherit; min-height: 44px; background: var(--paper); border: 1px solid var(--edge);
  border-radius: 6px; padding: .3rem .8rem } input, select { font-size: 16px; width: 100%; min-width: 0 }
button { cursor: pointer; background: var(--panel) } button:hover { border-color: var(--ink) } button:disabled { opacity: .6 }
.quiet { background: none; border-color: transparent; color: var(--link) } .danger { color: var(--silent) }
:focus-visible { outline: 2px solid #3f74c4; outline-offset: 2px; border-radius: 4px }
.bar { display: flex; flex-wrap: wrap; gap: .5rem } #words { flex: 1 1 16rem } .bar button { flex: 0 1 auto }
@media (max-width: 40rem) { .bar button { flex: 1 1 auto } }
summary { display: inline-flex; align-items: center; min-height: 44px; cursor: pointer; color: var(--muted) }
summary::before { content: '▸'; width: 1.1em } [open] > summary::before { content: '▾' }
.fields { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(9rem, 100%), 1fr)); gap: .5rem }
label { display: block; color: var(--muted); font-size: .9em } label > * { color: var(--ink) } ::placeholder { color: var(--muted); opacity: 1 }

.line { display: flex; align-items: center; gap: .2rem .8rem } .line > :last-child { margin-left: auto; flex: none }
#hits > li { padding: .3rem 0 .6rem; border-top: 1px solid var(--line) }
.name { font-size: 1.07rem; min-height: 44px; display: flex; align-items: center; text-decoration: none; min-width: 0 }
.name:hover { text-decoration: underline } bdi { overflow-wrap: anywhere; white-space: pre-wrap; min-width: 0 }
.about { display: flex; flex-wrap: wrap; gap: 0 1rem; color: var(--muted); font-size: .93em } .place { min-width: 0 }
.snippet { overflow-wrap: anywhere; margin-top: .15rem; max-width: 46rem } mark { background: var(--mark); color: inherit; border-radius: 2px }
.details { background: var(--panel); border-radius: 6px; padding: .6rem .8rem; margin-top: .5rem }
dl { display: grid; grid-template-columns: auto minmax(0, 1fr); gap: .1rem 1rem } .details button { margin-top: .5rem } dt { color: var(--muted) }
.hash { font: .85em/1.75 ui-monospace, monospace; overflow-wrap: anywhere }
.note { background: var(--panel); border-left: 3px solid var(--silent); padding: .5rem .8rem; margin: .3rem 0 .6rem; border-radius: 3px; overflow-wrap: anywhere }
.note button { margin-top: .4rem } #nothing { text-align: center; padding: 3rem 1rem; color: var(--muted) } #nothing h2 { color: var(--ink); font-size: 1.2rem }
#nothing button { margin-top: 1rem } #more { margin-top: .8rem } #count { min-height: 1.8em }

#uploads { background: var(--panel); border-radius: 6px; padding: .4rem .8rem } #uploads .line { min-height: 44px; flex-wrap: wrap }
#transfers { max-height: 20rem; overflow: auto } #transfers li { padding: .35rem 0; border-top: 1px solid var(--line) }
#transfers .buttons { margin-left: .6rem } #transfers .unsent > span:not(.buttons) { color: var(--silent) } progress { width: 100%; height: .5rem; accent-color: var(--link) }
table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums }
th, td { text-align: left; vertical-align: baseline; padding: .3rem .6rem .3rem 0; border-bottom: 1px solid var(--line); font-weight: normal }
thead { color: var(--muted); font-size: .9em } .number { text-align: right; white-space: nowrap } tr > :last-child { padding-right: 0 }
th a { display: inline-flex; align-items: center; min-height: 44px } .badge { color: var(--muted); font-size: .85em; display: block }
#news { margin-top: .6rem; font-size: .93em; overflow-wrap: anywhere }
#notice { position: fixed; inset: auto 1rem 1rem; margin: 0 auto; max-width: 40rem; padding: .3rem .4rem .3rem .8rem; background: var(--panel);
  border: 1px solid var(--edge); border-radius: 6px; overflow-wrap: anywhere } #notice p { max-height: 40vh; overflow: auto }
#veil { position: fixed; inset: 0; display: grid; place-items: center; background: var(--paper); opacity: .94; border: 3px dashed var(--link);
  font-size: 1.3rem; pointer-events: none; text-align: center }
dialog { background: var(--paper); color: var(--ink); border: 1px solid var(--edge); border-radius: 8px; padding: 1.2rem; max-width: min(28rem, calc(100vw - 2rem)) }
dialog:has(form) { width: 24rem } dialog label { margin-top: .6rem }
dialog::backdrop { background: #0008 } dialog p { margin-top: .5rem } dialog .buttons { display: flex; justify-content: flex-end; gap: .5rem; margin-top: 1rem }
.unseen { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%) }
[hidden] { display: none !important }
@media (prefers-reduced-motion: no-preference) { html { scroll-behavior: smooth } }
[aria-busy] #count::after { content: ' searching…'; animation: appear 0s 1s both } @keyframes appear { from { opacity: 0 } }
`
