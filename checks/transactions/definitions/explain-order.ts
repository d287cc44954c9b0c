import { DEFINITIONS } from './definitions.ts'
import type { Findings } from '../levels/findings.ts'
import type { Inference } from '../history/inference.ts'
import type { IsolationLevel } from '../levels/levels.ts'
import { realTimeInWords } from '../../linearizability/evidence/sentences.ts'
import { INITIAL } from '../history/observed.ts'
import type { Observed, ObservedRead } from '../history/observed.ts'
import { inWords } from '../../plain.ts'
import type { TransactionTable } from '../history/table.ts'
import { keyInWords } from '../history/transaction.ts'

/** The requirement of each level, worded to follow "requires that" in an explanation. */
const REQUIREMENTS: Readonly<Record<IsolationLevel, string>> = {
  'read-uncommitted': 'writes are totally ordered',
  'read-committed': 'no transaction reads from a later one',
  'monotonic-atomic-view':
    'after reading one write of a transaction, a reader sees nothing older than its other writes',
  'monotonic-view': 'after observing a transaction, a reader sees all of its dependencies',
  'monotonic-snapshot-read': 'each read sees a prefix of the transactions, and later reads see no shorter prefix',
  'cursor-stability': 'nobody writes a key between the version that a transaction read and the one that it wrote',
  'read-atomic': 'the writes of a transaction become visible atomically',
  'update-atomic': 'the writes of a transaction become visible atomically',
  causal: 'a reader of a transaction also sees everything that it read, and the dependencies of that',
  prefix: 'each transaction reads from a prefix of one total order',
  'consistent-view': 'a transaction sees all effects of the transactions it depends on',
  'forward-consistent-view': 'a transaction sees all effects of the transactions it depends on',
  'parallel-snapshot-isolation': 'a transaction sees all effects of the transactions it depends on',
  'repeatable-read': 'transactions appear to run one at a time',
  'snapshot-isolation': 'each transaction reads a snapshot from its start, and concurrent ones write different keys',
  'update-serializable': 'updates appear to run one at a time, and each read-only transaction fits between them',
  serializable: 'transactions appear to run one at a time',
  'strong-session-read-uncommitted': 'writes are totally ordered, consistent with process order',
  'strong-session-read-committed': 'no transaction reads from a later one, and process order is respected',
  'strong-session-snapshot-isolation':
    'each transaction reads a snapshot that includes the earlier ones of its process',
  'strong-session-serializable': 'transactions appear to run one at a time, in process order',
  'strong-read-uncommitted': 'writes are totally ordered, consistent with real time',
  'strong-read-committed': 'no transaction reads from a later one, and real-time order is respected',
  'strong-snapshot-isolation': 'each transaction reads a snapshot that includes all that returned before it began',
  'strict-serializable': 'transactions appear to run one at a time, in real-time order',
}

/** Reports transactions that have no valid order, with the constraints between them. */
export function orderFinding(
  core: Observed,
  level: IsolationLevel,
  findings: Findings,
  table: TransactionTable,
  { sources, writes }: Inference,
): void {
  const { members, reads } = core
  const name = (member: number): string => `T${member + 1}`
  const keyWord = (key: number): string => keyInWords(table.keys[key])
  const valueOf = (member: number, key: number): string =>
    inWords(writes.valueOf(writes.lastOf(members[member]!).find((write) => writes.keyOf[write] === key)!))
  const readSentence = ({ reader, place, key, source }: ObservedRead): string | undefined => {
    const others = core.writes.get(key)?.filter(({ writer }) => writer !== reader && writer !== source) ?? []
    const without = others.map(({ writer }) => `the ${valueOf(writer, key)} of ${name(writer)}`).join(' and ')
    if (source === INITIAL)
      return without === '' ? undefined : `${name(reader)} read ${keyWord(key)} without ${without}`
    const write = sources[table.firstMicro[members[reader]!]! + place]!
    const found = `${name(reader)} read the ${inWords(writes.valueOf(write))} of ${name(source)} in ${keyWord(key)}`
    return without === '' ? found : `${found}, not ${without}`
  }
  findings.add('no-order', members, () => [
    ...new Set(reads.map(readSentence).filter((sentence) => sentence !== undefined)),
    ...timeSentences(core, level, table, name),
    `However ${level} requires that ${REQUIREMENTS[level]}, and no order satisfies this: a contradiction`,
  ])
}

/** Describes the process or real-time order, if the level uses it, omitting pairs that follow by transitivity. */
function timeSentences(
  { members, isEarlier }: Observed,
  level: IsolationLevel,
  { operations }: TransactionTable,
  name: (member: number) => string,
): readonly string[] {
  const time = DEFINITIONS[level]?.time
  if (time === undefined) return []
  const all = [...members.keys()]
  const isBefore = (first: number, second: number): boolean => first !== second && isEarlier(first, second, time)
  return all.flatMap((first) =>
    all
      .filter((second) => isBefore(first, second))
      .filter((second) => !all.some((between) => isBefore(first, between) && isBefore(between, second)))
      .map((second) => {
        const [one, other] = [operations[members[first]!]!, operations[members[second]!]!]
        const why =
          time === 'process'
            ? `process ${one.process} invoked ${name(second)} after ${name(first)}`
            : realTimeInWords(name(first), one, name(second), other)
        return `${name(first)} < ${name(second)}, because ${why}`
      }),
  )
}
