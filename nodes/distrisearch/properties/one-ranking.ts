import { hasAnswer, type History } from '../../../checks/history.ts'
import { afterwards, type HistoryProperty } from '../../../checks/property.ts'
import { isRingHealed } from '../../dht/properties/healed-ring.ts'
import { COMMON_WORD, type SearchInput, textOf } from '../client/operations.ts'
import { MAX_STALENESS_MS } from './sees-files.ts'

interface Ranked {
  /** In the order of the hits. */
  readonly scores: readonly (readonly [upload: number, score: number])[]
  readonly isWhole: boolean
}

/** Scores are rounded to 32 bits. */
const RELATIVE_TOLERANCE = 1e-5

/**
 * Once replicas have converged, the scores are those of one index that has only the files that the user may read. Every
 * file contains the word that is searched for, so those files are the hits.
 */
export function searchesRankAsOneIndex(calmAtMs: number): HistoryProperty {
  const property = afterwards('a search ranks as one index of the readable files would', (operations, view) => {
    if (!isRingHealed(view)) return undefined
    const history = operations as History<SearchInput>
    const changes = history.filter(({ input }) => input.action !== 'search' && input.action !== 'download')
    const changedAtMs = changes.map((change) => (hasAnswer(change) ? change.returnedAtMs : change.invokedAtMs))
    const convergedAtMs = Math.max(calmAtMs, ...changedAtMs) + MAX_STALENESS_MS
    const texts = new Map(changes.map(({ id, input }) => [id, textOf(id, 'prose' in input ? input.prose : undefined)]))
    for (const search of history) {
      if (!('recordsScores' in search.input) || !hasAnswer(search) || search.invokedAtMs < convergedAtMs) continue
      const { scores, isWhole } = search.output as Ranked
      if (!isWhole) continue
      const expected = scoreTexts(scores.map(([upload]) => texts.get(upload) ?? ''))
      const actual = scores.map(([, score]) => score)
      const areEqual = actual.every((score, rank) => Math.abs(score / expected[rank]! - 1) < RELATIVE_TOLERANCE)
      const areSorted = actual.every((score, rank) => rank === 0 || score <= actual[rank - 1]!)
      if (!areEqual || !areSorted)
        return {
          summary: 'T1 got another ranking than one index gives',
          operations: [search.id],
          expected: expected.join(' '),
          actual: actual.join(' '),
        }
    }
    return undefined
  })
  return { ...property, clientVisible: true }
}

/** BM25+ with k = 1.2, b = 0.7 and δ = 0.5, written without the index's code. A length counts distinct words. */
function scoreTexts(texts: readonly string[]): readonly number[] {
  const documents = texts.map((text) => text.split(' '))
  const meanLength = documents.reduce((sum, words) => sum + new Set(words).size, 0) / documents.length
  const rarity = logOfOnePlus(0.5 / (documents.length + 0.5))
  return documents.map((words) => {
    const frequency = words.filter((word) => word === COMMON_WORD).length
    const saturation = 1.2 * (0.3 + (0.7 * new Set(words).size) / meanLength)
    return rarity * (0.5 + (2.2 * frequency) / (frequency + saturation))
  })
}

/** The Mercator series, because `Math.log` differs between platforms. Twenty terms are enough up to 1/3. */
function logOfOnePlus(value: number): number {
  let sum = 0
  for (let term = 20; term >= 1; term--) sum = value * (1 / term - sum)
  return sum
}
