import type { Scenario } from '../explore/scenario/scenario.ts'
import { COMMON_WORD, type SearchInput } from '../nodes/distrisearch/client/operations.ts'
import { BREAKER_PROPERTY } from '../nodes/distrisearch/properties/breakers.ts'
import { searchesRankAsOneIndex } from '../nodes/distrisearch/properties/one-ranking.ts'
import type { Random } from '../sim/machine/machine.ts'
import { AS_DEPLOYED, CALM_AT, distriSearch, distriSearchRecovery, searchTopology } from './distrisearch.ts'

/** Each client ends with these searches, late enough for the replicas to have converged. */
const LAST_SEARCHES: readonly SearchInput[] = [
  { action: 'search', isThorough: false, recordsScores: true, isFinal: true },
  { action: 'search', isThorough: true, recordsScores: true, isFinal: true },
  { action: 'search', isThorough: false, recordsScores: true, readableOwner: 'c1' },
]
const LAST_SEARCHES_AT = 0.86
const WORDS = [COMMON_WORD, 'storm', 'wave', 'cliff', 'burrow']

/** Nodes score with the statistics of the whole cluster, as deployed ones do. */
export const distriSearchRanking: Scenario = {
  ...distriSearch,
  name: 'distrisearch-ranking',
  about: 'DistriSearch ranks as one index of the readable files would, whichever nodes answer',
  defaults: { ...distriSearch.defaults, durationMs: 20_000 },
  bugs: [],
  workload: (client, count, random, settings, choose) => {
    const last = LAST_SEARCHES.slice(0, Math.floor(count / 2))
    const earlier = distriSearch.workload(client, count - last.length, random, settings, choose)
    return [
      ...earlier.map(({ atMs, input }) => ({ atMs, input: withProse(input as SearchInput, random) })),
      ...last.map((input) => ({ atMs: settings.durationMs * LAST_SEARCHES_AT, input })),
    ]
  },
  topology: (input) => searchTopology(input, { ...AS_DEPLOYED, ranksGlobally: true }),
  properties: (settings) => [
    // The model of the circuit breakers assumes that a search has one round.
    ...distriSearchRecovery.properties(settings).filter(({ name }) => name !== BREAKER_PROPERTY),
    searchesRankAsOneIndex(settings.durationMs * CALM_AT),
  ],
}

/** Varies the length of the files, and the frequency of the word that is searched for. */
function withProse(input: SearchInput, random: Random): SearchInput {
  if (input.action !== 'upload') return input
  const words = Array.from({ length: random.integer(1, 2 * WORDS.length) }, () => random.pick(WORDS))
  return { ...input, prose: words.join(' ') }
}
