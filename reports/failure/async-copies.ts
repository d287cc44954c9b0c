/** Folds the rows of async nodes that repeat, without claiming that rows are equal when they are not. */
import type { Row } from '../activity/selection.ts'
import { groupsOf } from '../activity/step.ts'
import { count, moment } from '../text/words.ts'

/** A message and two retries show the pattern. Further copies only take room. */
export const MAX_COPIES = 3

/** A number that is not a part of a word, as that of `draw.unique()` is. */
const COUNTER = /(?<![a-z\d.])[\d.]+/gi

/**
 * Groups the rows that are alike. Heartbeats and polls often differ in a counter or a time, so `mayVary` selects the rows
 * whose numbers are ignored. A request is like another only if it got the same status.
 */
export function groupCopies(rows: readonly Row[], mayVary: (row: Row) => boolean): readonly (readonly Row[])[] {
  const ofKind = (wanted: Row['kind']): ReadonlyMap<string | undefined, Row> =>
    new Map(rows.filter(({ kind, group }) => kind === wanted && group !== undefined).map((row) => [row.group, row]))
  const [requests, responses] = [ofKind('request'), ofKind('response')]
  return groupsOf(rows, (row) => {
    const { node, to, title, preview = '', problem, group, isLost } = row
    const exchange = [requests.get(group)?.title.replaceAll(COUNTER, ''), responses.get(group)?.status]
    const payload = mayVary(row) ? preview.replaceAll(COUNTER, '') : preview
    return JSON.stringify([node, to, title, payload, problem?.replaceAll(COUNTER, ''), isLost === true, exchange])
  })
}

/**
 * Chooses the rows that stand for a group, and has each say how many it stands for. With few different payloads, each
 * gets a row, because a number that stops changing may be the bug. With many, the first and the last show the range.
 */
export function foldCopies(copies: readonly Row[]): ReadonlyMap<Row, Pick<Row, 'repeats' | 'remark'>> {
  const variants = groupsOf(copies, ({ preview }) => preview)
  const shown = variants.length <= MAX_COPIES ? variants : [variants[0]!, variants.at(-1)!]
  const hiddenCount = copies.length - shown.flat().length
  return new Map(
    shown.map((equal, index) => {
      const remarks = [
        ...(index > 0 && hiddenCount > 0 ? [`after ${count(hiddenCount)} more with other numbers`] : []),
        ...(equal.length > 1 ? [`last at ${moment(equal.at(-1)!.atUs / 1000)}`] : []),
      ]
      const label = { ...(equal.length > 1 && { repeats: equal.length }), remark: remarks.join(', ') || undefined }
      return [equal[0]!, label]
    }),
  )
}
