import type { PageElement } from '../../timeline/dom.ts'
import type { RunView } from './run-view.ts'

/** Fills in the panel that explains the failure. It does not depend on the cursor, so this runs once. */
export function tellWhy(page: RunView): void {
  const { data } = page.model
  const fill = (id: string, children: readonly PageElement[]): void => {
    page.element(id).replaceChildren(...children)
    page.element(`${id}-part`).hidden = children.length === 0
  }
  const verdict = page.element('verdict')
  verdict.textContent = { ok: 'PASS', violated: 'FAIL', unknown: 'UNKNOWN' }[data.verdict]
  verdict.className = data.verdict
  page.element('title').textContent =
    data.shape === '' || data.source !== undefined ? data.title : `${data.title}: ${data.shape}`
  page.element('summary').textContent = data.summary
  if (data.source !== undefined) page.element('summary').append(page.make('small', ` at ${data.source}`))
  page.element('figures').textContent = data.figures.join(' · ')
  page.element('replay').textContent = data.replay
  fill('comparison', comparison(page))
  fill(
    'conflict',
    data.conflict.map(({ name, words, about, event }) => {
      const card = page.make('button', '', 'card')
      card.append(page.make('b', name), page.make('span', words), page.make('small', about))
      card.addEventListener('click', () => page.seek(event))
      return card
    }),
  )
  fill(
    'because',
    data.because.map((text) => sentence(page, text)),
  )
  fill(
    'sections',
    (data.activity?.sections ?? []).map(({ name, about, lines }) => {
      const box = page.make('details', '')
      box.open = name === 'WAITING'
      box.append(
        page.make('summary', `${name[0]}${name.slice(1).toLowerCase()} ${about}`),
        page.make('pre', lines.join('\n')),
      )
      return box
    }),
  )
  fill(
    'faults',
    data.faults.map((fault) => {
      const card = page.make('button', '', 'card')
      card.append(page.make('b', fault.time), page.make('span', fault.words), page.make('small', fault.proof))
      card.addEventListener('click', () => fault.event > 0 && page.seek(fault.event))
      return card
    }),
  )
  page.element('faults-about').textContent = data.faultsAbout
  page.element('cause').textContent =
    data.cause === '' ? '' : `${data.cause.charAt(0).toUpperCase()}${data.cause.slice(1)}.`
  fill(
    'left',
    data.left.map((text) => page.make('p', text)),
  )
  tellExports(page)
}

/** The expected and the actual value. In values of several lines, the lines that the other lacks are marked. */
export function comparison(page: RunView): readonly PageElement[] {
  const { expected, actual } = page.model.data
  if (expected === undefined || actual === undefined) return []
  const block = (title: string, text: string, other: string): readonly PageElement[] => {
    const [lines, others] = [text.split('\n'), new Set(other.split('\n'))]
    const value = page.make('pre', '', title.toLowerCase())
    for (const line of lines) value.append(page.make(lines.length > 1 && !others.has(line) ? 'mark' : 'span', line))
    return [page.make('b', title), value]
  }
  return [...block('Expected', expected, actual), ...block('Actual', actual, expected)]
}

/** Renders a sentence with references such as T1 and #412 as links to their events. */
export function sentence(page: RunView, text: string): PageElement {
  const line = page.make('li', '', text.endsWith('\n') ? 'verbatim' : '')
  if (text.endsWith('\n')) {
    line.append(page.make('pre', text))
    return line
  }
  for (const part of text.split(/\b(T\d+)\b|(#\d+)/)) {
    if (part === undefined || part === '') continue
    const card = page.model.data.conflict.find(({ name }) => name === part)
    const event = card?.event ?? (/^#\d+$/.test(part) ? Number(part.slice(1)) : 0)
    line.append(event > 0 ? page.link(event, part) : page.make('span', part))
  }
  return line
}

/** Adds a button for each export format. If the file is not embedded, the button copies the command that creates it. */
export function tellExports(page: RunView): void {
  const { data } = page.model
  page.element('exports').replaceChildren(
    ...data.exports.flatMap(({ name, file, reader, text }) => {
      const button = page.make('button', text === undefined ? `Copy command for ${name}` : `Save ${name}`)
      button.addEventListener('click', () => {
        const command = `npx petrel report ${data.token}`
        if (text === undefined) page.copy(`${command} --format ${name} --output-file ${file}`)
        else page.save(file, text)
      })
      return [button, page.make('small', `for ${reader}`)]
    }),
  )
}

/** The functions whose source is embedded in the page. */
export const WHY_FUNCTIONS = [tellWhy, comparison, sentence, tellExports]
