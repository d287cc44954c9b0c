import type { ScriptFailure } from '../../script/failures.ts'
import { type Anomaly, CHECKS } from '../judge/judge.ts'
import { type Difference, pathOf } from '../judge/model.ts'
import type { Profile } from '../learn/profile.ts'
import { LEAK_REPEATS, STALL_MS } from '../run/run-trial.ts'
import { type CallResult, type Spec, type TrialResult, unique } from '../trial.ts'

/** What the other trials with the same cause add to a finding. */
export interface Related {
  readonly ids: readonly string[]
  readonly paths: readonly string[]
  readonly trials: number
  /** The reason why the differing data may be harmless bookkeeping, such as a log. */
  readonly doubt?: string | undefined
}

/** Anomalies with the same cause, the most informative first. */
export interface Group {
  readonly anomalies: readonly Anomaly[]
  readonly related: Related
}

const DOUBTFUL = 'Possibly harmless: '
const LONG_ID = /(?<=")([\da-z]{6})(?=[\w-]*\d)[\da-z-]{12,}([\da-z]{3})(?=")/gi
const MAX_DIFFERENCES = 8
const MAX_VALUE_LENGTH = 150
const MAX_IGNORE_ENTRIES = 3

export function knownEntryOf({ known }: Spec, { id }: Anomaly): string | RegExp | undefined {
  return known.find((entry) => (typeof entry === 'string' ? entry === id : id.search(entry) >= 0))
}

/** Formats a `service/table` path, omitting the service if only one service stores data. */
export function shown({ services }: Spec, path: string): string {
  const stores = Object.keys(services).filter((name) => !('run' in services[name]!))
  return (stores.length === 1 && path.startsWith(`${stores[0]}/`) ? path.slice(stores[0]!.length + 1) : path).replace(
    /\.$/,
    '',
  )
}

/** Groups anomalies by cause, worst first. */
export function groupsOf(profile: Profile, anomalies: readonly Anomaly[]): readonly Group[] {
  const tablesOf = ({ differences }: Anomaly): string[] => unique(differences.map(({ table }) => table)).sort()
  // The main data that an operation writes is never harmless bookkeeping, even if nothing reads it.
  const isDoubtful = (anomaly: Anomaly): boolean =>
    anomaly.differences.length > 0 &&
    tablesOf(anomaly).every((table) => profile.doubtAbout(table) !== undefined) &&
    anomaly.result.trial.operations.some((name) =>
      Object.keys(profile.single(name).changes.tables).some((table) => !tablesOf(anomaly).includes(table)),
    )
  const rankOf = (anomaly: Anomaly): readonly number[] => [
    Number(isDoubtful(anomaly)),
    CHECKS.indexOf(anomaly.check),
    // Prefer trials that target a specific step, because they reproduce regardless of timing.
    Number(anomaly.result.trial.target === undefined),
    Number(anomaly.retry?.includes(' repairs ') === true),
    -tablesOf(anomaly).length,
  ]
  const ranked = anomalies.map((anomaly) => ({ anomaly, rank: rankOf(anomaly) }))
  ranked.sort((a, b) => a.rank.map((value, at) => value - b.rank[at]!).find((gap) => gap !== 0) ?? 0)
  const byKey = new Map<string, Anomaly[]>()
  for (const { anomaly } of ranked) {
    const { id, differences, result, check } = anomaly
    const symptom = `${check === 'race'} ${result.trial.target?.step} ${unique(differences.map(pathOf)).sort().join()}`
    const keys = [id, ...(isDoubtful(anomaly) ? tablesOf(anomaly) : differences.length > 0 ? [symptom] : [])]
    const group = keys.map((key) => byKey.get(key)).find(Boolean) ?? []
    // Only the first anomaly defines the cause, or chains of similar ones would merge different bugs.
    for (const key of group.length === 0 ? keys : [id]) byKey.set(key, group)
    group.push(anomaly)
  }
  return unique(byKey.values()).map((group) => {
    const [table] = isDoubtful(group[0]!) ? tablesOf(group[0]!) : []
    const doubt = table && `${shown(profile.spec, table)} ${profile.doubtAbout(table)}`
    const paths = unique(group.flatMap(({ differences }) => differences.map(pathOf)))
    return { anomalies: group, related: { ids: unique(group.map(({ id }) => id)), paths, trials: group.length, doubt } }
  })
}

export function worstFirst<
  Finding extends { readonly violation: { readonly property: string; readonly because: readonly string[] } },
>(findings: readonly Finding[]): Finding[] {
  const rankOf = ({ violation: { property, because } }: Finding): number =>
    CHECKS.findIndex((check) => property.startsWith(`${check}: `)) +
    (because.some((line) => line.startsWith(DOUBTFUL)) ? CHECKS.length : 0)
  return [...findings].sort((a, b) => rankOf(a) - rankOf(b))
}

/** Builds the failure report. `mask` hides secrets first, because it cannot recognise them in shortened values. */
export function failureOf(
  spec: Spec,
  anomaly: Anomaly,
  related: Related | undefined,
  mask: (text: string) => string,
): ScriptFailure {
  const { id, sentence, result, serial, differences, retry, remains } = anomaly
  const own = unique(differences.map(pathOf))
  const { ids = [id], paths = own, trials = 1, doubt } = related ?? {}
  const quoted = (entries: readonly string[]): string =>
    `[${entries.map((entry) => `'${entry.replaceAll(/['\\]/g, '\\$&')}'`).join(', ')}]`
  const names = (list: readonly string[]): string[] => list.map((path) => shown(spec, path))
  const lines = differences.map((difference) => differenceText(spec, difference, mask))
  const counted = unique(lines).map((line) => {
    const times = lines.filter((other) => other === line).length
    return times === 1 ? line : `${line} (${times} times)`
  })
  const others = names(paths.filter((path) => !own.includes(path)))
  const ignore = names(paths.filter((path) => !paths.some((table) => path.startsWith(`${table}.`))))
  const table = differences[0]?.table ?? ''
  const isOneTable =
    /^(?!response\/).*\//.test(table) &&
    // Ignoring the only table that the operations change would leave nothing to check.
    (!paths.includes(table) || Object.keys(serial?.changes.tables ?? {}).some((other) => other !== table)) &&
    ignore.length <= MAX_IGNORE_ENTRIES &&
    paths.every((path) => path === table || path.startsWith(`${table}.`))
  const because = [
    `When: ${circumstances(result)}${result.hit?.source === undefined ? '' : ` (${result.hit.source})`}`,
    `Responses: ${callsText(result.calls)}${serial ? `. Nearest serial run: ${callsText(serial.calls)}` : ''}`,
    remains !== undefined && `Already changed: ${names(remains).join(', ')}`,
    ...counted.slice(0, MAX_DIFFERENCES),
    counted.length > MAX_DIFFERENCES && `and ${counted.length - MAX_DIFFERENCES} more differences`,
    retry,
    ids.length > 1 && `Probably the same cause: ${ids.filter((other) => other !== id).join('; ')}.`,
    trials > 1 &&
      `Seen in ${trials} trials${others.length === 0 ? '' : `, some of which also differ in ${others.slice(0, MAX_DIFFERENCES).join(', ')}`}.`,
    differences.length > 0 &&
      own.length === 1 &&
      differences.every(({ isDuplicate }) => isDuplicate) &&
      `If duplicates are harmless: atLeastOnce: ${quoted(names(own))}`,
    (doubt !== undefined || isOneTable) &&
      `${doubt === undefined ? '' : `${DOUBTFUL}${doubt}. `}If this does not matter: ignore: ${quoted(ignore)}`,
    `To accept it for now: known: ${quoted(ids)}`,
  ]
  return {
    property: id,
    shape: id,
    summary: sentence,
    because: because.filter((line) => typeof line === 'string'),
    wholeRun: true,
  }
}

function circumstances({ trial: { kind, operations, target, isSpread }, hit }: TrialResult): string {
  const [a, b] = operations
  const step = hit?.step ?? 'a step that was not reached'
  const replicas = isSpread === true ? ' on another replica' : ''
  const [second, first] = a === b ? [`the second ${b}`, 'the first'] : [b, a]
  return {
    serial: `${operations.join(' and then ') || 'nothing'} is called, without faults`,
    race: `${second} ${target ? `runs${replicas} while ${first} waits at ${step}` : `arrives${replicas} together with ${first}`}`,
    retry: `the client repeats ${a}${replicas}, as after a lost response`,
    lose: `the connection is lost at ${step}`,
    stall: `the network stalls for ${STALL_MS / 1000} s at ${step}`,
    kill: `the process is killed at ${step}`,
    restart: 'the services restart',
    leak: `up to ${LEAK_REPEATS} calls in a row lose their connection at ${step}`,
  }[kind]
}

function callsText(calls: readonly CallResult[]): string {
  const texts = calls.map(({ operation, text }) => `${operation} ${text}`)
  return (texts.length > 2 ? unique(texts) : texts).join(', ') || 'none'
}

function differenceText(spec: Spec, difference: Difference, mask: (text: string) => string): string {
  const { table, column, row, before, now, serial } = difference
  const brief = (json = 'absent'): string => {
    const text = mask(json)
      .replaceAll(/"[^"]*":(?:null|"<time>"),?/g, (field) => (column === undefined ? '' : field))
      .replaceAll(',}', '}')
      .replaceAll(LONG_ID, '$1…$2')
      .replaceAll(/"(<[^"]*>)"/g, '$1')
      .replaceAll(/(,?)"(\w+)":/g, (_, comma: string, name: string) => `${comma && ', '}${name}: `)
    return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : text
  }
  const name = shown(spec, pathOf(difference))
  const noun = spec.fakes.includes(table.split('/')[0]!) ? 'call' : 'row'
  if (column === undefined)
    return `${name}: ${now === undefined ? 'missing' : 'extra'} ${noun} ${brief(now ?? serial)}`.replace(/ \{\}$/, '')
  return `${name}${row ? ` (${brief(row)})` : ''}: ${before === undefined ? '' : `before ${brief(before)}, `}now ${brief(now)}, serially ${brief(serial)}`
}
