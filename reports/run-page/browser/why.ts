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
  page.element('missing').textContent = data.missing
  fill('cause', data.cause === '' ? [] : [sentence(page, asSentence(data.cause), 'p')])
  fill('comparison', comparison(page))
  fill(
    'conflict',
    data.conflict.map(({ name, words, about, event }) => {
      const card = page.make('div', '', 'card')
      card.append(page.link(event, name), page.make('span', words), sentence(page, about, 'small'))
      card.addEventListener('click', ({ target }) => target?.tagName !== 'BUTTON' && page.jumpTo(event))
      return card
    }),
  )
  fill(
    'because',
    data.because.map((text) => sentence(page, text, 'li')),
  )
  fill(
    'sections',
    (data.activity?.sections ?? []).map(({ name, about, lines }) => {
      const box = page.make('details', '')
      box.open = name === 'WAITING' || name === 'ACTIONS'
      const title = page.make('summary', `${name[0]}${name.slice(1).toLowerCase()} `)
      title.append(page.make('span', about, 'note'))
      box.append(title, page.make('pre', lines.join('\n')))
      return box
    }),
  )
  fill(
    'faults',
    data.faults.map((fault) => {
      const card = page.make(fault.event > 0 ? 'button' : 'div', '', 'card')
      card.append(page.make('b', fault.time), page.make('span', fault.words), page.make('small', fault.proof))
      card.addEventListener('click', () => fault.event > 0 && page.jumpTo(fault.event))
      return card
    }),
  )
  page.element('faults-about').textContent = data.faultsAbout
  page.element('needs').textContent = data.needs === '' ? '' : asSentence(data.needs)
  fill(
    'left',
    data.left.map((text) => page.make('p', text)),
  )
  tellExports(page)
}

export function asSentence(text: string): string {
  return text.endsWith('.') ? text : `${text.charAt(0).toUpperCase()}${text.slice(1)}.`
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
export function sentence(page: RunView, text: string, tag: string): PageElement {
  const line = page.make(tag, '', text.endsWith('\n') ? 'verbatim' : '')
  if (text.endsWith('\n')) {
    line.append(page.make('pre', text))
    return line
  }
  for (const part of text.split(/\b(T\d+)\b|(?<!\w)(#\d+)\b/)) {
    if (part === undefined || part === '') continue
    const card = page.model.data.conflict.find(({ name }) => name === part)
    const event = card?.event ?? (/^#\d+$/.test(part) ? Number(part.slice(1)) : 0)
    line.append(event > 0 && event <= page.model.length ? page.link(event, part) : page.make('span', part))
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
export const WHY_FUNCTIONS = [tellWhy, asSentence, comparison, sentence, tellExports]
