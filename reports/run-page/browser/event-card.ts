import type { PageElement } from '../../timeline/dom.ts'
import type { RunView } from './run-view.ts'
import { indent } from './indent.ts'
import { sentence } from './why.ts'

/** The details of the selected event: its payload, its delivery and the messages that it caused. */
export function eventCard(page: RunView): readonly PageElement[] {
  const { model, cursor } = page
  if (cursor < 1) return []
  const node = model.node(model.of('node', cursor))
  const head = page.make('h2', `#${cursor}  ${(model.atMs(cursor) / 1000).toFixed(6)} s  ${node}`)
  const words = page.make('p', model.text('words', cursor), 'what')
  const payload = model.text('body', cursor)
  const parts = [head, words, ...fateOf(page), ...oddsOf(page)]
  if (payload !== '' && payload !== 'null') parts.push(page.make('pre', indent(payload)))
  const sentEvents = model.saidIn(cursor, 13)
  if (sentEvents.length === 0) return parts
  const line = page.make('p', 'Sent: ')
  for (const event of sentEvents.slice(0, 12))
    line.append(page.link(event, sentLabel(page, event)), page.make('span', ' '))
  if (sentEvents.length > 12) line.append(page.make('span', 'and more'))
  return [...parts, line]
}

/** Shows the estimated failure probability at the selected event. */
function oddsOf(page: RunView): readonly PageElement[] {
  const { futures, instants } = page.model.data.odds
  const last = instants.filter(([event]) => event <= page.cursor).length - 1
  if (last < 0) return []
  const [event, failing] = instants[last]!
  const words = `${failing} of ${futures} re-runs from #${event} with new randomness fail the same way.`
  return [Object.assign(sentence(page, words, 'p'), { className: 'odds' })]
}

function sentLabel({ model }: RunView, event: number): string {
  const isLost = model.kind(event) === 'drop'
  return `${model.text('label', event)} to ${model.node(model.of('node', event))}${isLost ? ' (lost)' : ''}`
}

/** Describes the event's cause and, for a message, its deliveries or the reason for its loss. */
function fateOf(page: RunView): readonly PageElement[] {
  const { model, cursor } = page
  const kind = model.kind(cursor)
  const cause = model.causes[cursor]!
  const line = page.make('p', '', 'fate')
  if (kind !== 'deliver' && kind !== 'drop') {
    if (cause === 0) return []
    line.append(page.make('span', 'Caused by '), page.link(cause, `#${cause}`), page.make('span', '.'))
    return [line]
  }
  const from = model.node(model.of('peer', cursor))
  line.append(page.make('span', `${kind === 'drop' ? 'Dropped in transit' : 'Received'} from ${from}`))
  if (cause > 0) {
    const tookMs = model.atMs(cursor) - model.atMs(cause)
    line.append(
      page.make('span', ', sent in '),
      page.link(cause, `#${cause}`),
      page.make('span', ` ${tookMs.toFixed(1)} ms earlier`),
    )
  }
  const why = model.text('reason', cursor)
  const others = model.alike(cursor).filter((event) => event !== cursor)
  line.append(page.make('span', `${why === '' ? '' : `: ${why}`}.`))
  if (others.length > 0) {
    line.append(page.make('span', ' The same message: '))
    for (const event of others)
      line.append(
        page.link(event, `#${event}`),
        page.make('span', model.kind(event) === 'drop' ? ' lost ' : ' arrived '),
      )
  }
  return [line]
}

/** The functions whose source is embedded in the page. */
export const CARD_FUNCTIONS = [eventCard, oddsOf, sentLabel, fateOf]
