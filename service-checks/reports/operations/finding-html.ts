/** The explanation of a finding in HTML, for the page of all findings and for its own timeline. */
import { escapeMarkup } from '../../../sim/encoding/markup.ts'
import type { Cell, Lanes } from './lanes.ts'
import { codeFrameOf, type FindingParts } from './parts.ts'
import type { Fix } from './remedy-words.ts'

/** Uses the colours `--ink`, `--muted` and `--paper` of the page. */
export const FINDING_STYLE = `
.finding { --mark: #c3262c; --fine: #237537; --rule: color-mix(in srgb, var(--ink) 18%, var(--paper));
  --tint: color-mix(in srgb, var(--ink) 4%, var(--paper)); overflow-wrap: anywhere }
@media (prefers-color-scheme: dark) { .finding { --mark: #ff8a80; --fine: #67c57a } }
.finding code { font: 12px/1.45 ui-monospace, Menlo, Consolas, 'DejaVu Sans Mono', monospace }
.finding p { margin: 3px 0 } .finding ul { margin: 4px 0; padding-left: 18px }
.finding dl { display: grid; grid-template-columns: auto minmax(0, 1fr); gap: 2px 12px; margin: 6px 0 }
.finding dd { margin: 0 } .finding dd code, .finding .frame code { display: block }
.finding .frame { background: var(--tint); padding: 4px 8px; margin: 8px 0; white-space: pre-wrap } .finding .frame .marked { font-weight: 700 }
.finding .expected { color: var(--fine) } .finding .damage { color: var(--mark) } .finding .aside { color: var(--muted) }
.cause { display: grid; grid-template-columns: minmax(0, 1fr) minmax(0, 1fr); gap: 4px 12px; margin: 8px 0 }
.cause > b { border-bottom: 2px solid var(--rule) }
.cause > div { background: var(--tint); border-left: 3px solid var(--muted); border-radius: 3px; padding: 3px 8px }
.cause > .wrong { border-color: var(--mark) } .cause > .done { border-color: var(--fine) }
.cause > .missing { border-left-style: dashed } .cause code { display: block } .cause b + code { display: inline-block }
.cause .reply { font-weight: 600 } .cause .own { color: var(--muted); white-space: nowrap; overflow: hidden; text-overflow: ellipsis }
.fix { border-left: 3px solid var(--fine); padding: 1px 10px; margin: 6px 0 } .fix > code { display: block; background: var(--tint); padding: 3px 8px }
`

const CLASSES: Readonly<Partial<Record<Cell['step']['role'], string>>> = {
  'stale read': 'wrong',
  'relying write': 'wrong',
  committed: 'done',
  missing: 'wrong missing',
  repeated: 'wrong',
}

function code(text: string | undefined, name = ''): string {
  return text === undefined ? '' : `<code class="${name}">${escapeMarkup(text)}</code>`
}

function lanesHtml({ titles, cells }: Lanes): string {
  const boxes = cells.map(({ lane, step, title, place, text, reply }, index) => {
    const content = code(place) + code(text) + code(reply && `→ ${reply}`, 'reply') + code(step.source?.code, 'own')
    return `<div class="${CLASSES[step.role] ?? ''}" style="grid-area: ${index + 2} / ${lane + 1}"><b>${escapeMarkup(title)}</b> ${content}</div>`
  })
  return `<div class="cause">${titles.map((title) => `<b>${escapeMarkup(title)}</b>`).join('')}${boxes.join('')}</div>`
}

/** The damage and its cause. */
export function causeHtml({ comparison: { expected, received }, requests, lanes }: FindingParts): string {
  const side = (title: string, name: string, lines: readonly string[]): string =>
    lines.length === 0 ? '' : `<dt>${title}</dt><dd class="${name}">${lines.map((line) => code(line)).join('')}</dd>`
  const sides =
    side('Expected', 'expected', expected) + side('Received', 'damage', received) + side('Requests', '', requests)
  return `<dl>${sides}</dl>${lanes === undefined ? '' : lanesHtml(lanes)}`
}

export function frameHtml({ location }: FindingParts): string {
  if (location === undefined) return ''
  const lines = codeFrameOf(location).map(({ text, isOwn }) => code(text, isOwn ? 'marked' : 'aside'))
  return `<div class="frame">${code(`${location.file}:${location.line}`)}${lines.join('')}</div>`
}

/** The fixes, then how the trial went, then `extra`, then the ways to silence the finding. `recipes` is a URL. */
export function adviceHtml(
  { fixes, advice, context, offers }: FindingParts,
  recipes: string | undefined,
  extra = '',
): string {
  const fixHtml = ({ kind, sentence, code: sketch, notes }: Fix, index: number): string => {
    const link = recipes === undefined ? '' : ` <a href="${escapeMarkup(recipes)}#${kind}">Recipe</a>`
    return `<div class="fix"><p><b>${index === 0 ? 'Fix:' : 'Or:'}</b> ${escapeMarkup(sentence)}</p>${code(sketch)}<p>${escapeMarkup(notes.join(' '))}${link}</p></div>`
  }
  const lines = [...advice, ...context].map((line) => `<li>${escapeMarkup(line)}</li>`)
  const offered = offers.map(
    ({ sentence, code: option }) => `<p class="aside">${escapeMarkup(sentence)} ${code(option, 'paste')}</p>`,
  )
  return `${fixes.map(fixHtml).join('')}<ul>${lines.join('')}</ul>${extra}${offered.join('')}`
}
