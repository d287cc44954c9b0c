import type { Variables } from '../../../sim/process/secret-variables.ts'
import { unique } from '../../search/data/lists.ts'
import { type Fixtures, type Journey, LIMITS, succeeded } from '../format/journey.ts'
import { leavesOf, mapMessage } from '../format/leaves.ts'
import { type Draft, draftOf, type Exchange, SIGNATURE_HEADER } from './exchange.ts'
import { type Concealment, JourneyBuilder } from './journey-builder.ts'
import { RowIndex } from './rows.ts'
import { ConcealedRows } from './secrets/concealed-rows.ts'
import { type FieldChoices, FieldRules } from './secrets/field-rules.ts'
import { findSecrets } from './secrets/find-secrets.ts'
import { concealForeignHashes } from './secrets/foreign-hashes.ts'
import { type PasswordHasher, rehashPasswords } from './secrets/password-hashes.ts'
import { type Review, reviewOf } from './secrets/review.ts'
import type { CommittedSource } from './secrets/secret.ts'
import { SecretTable } from './secrets/secret-table.ts'
import { keyVariablesOf } from './secrets/variables.ts'
import { splitIntoJourneys } from './split.ts'

export interface Recording extends FieldChoices {
  readonly name: string
  /** The exchanges of each process, in order. */
  readonly streams: readonly (readonly Exchange[])[]
  /** The variables whose secret values must stay out of the journeys. */
  readonly environments: readonly Variables[]
  /** What each database held before the command first used it. Default: the first fixture of each stream. */
  readonly initialRows?: readonly Fixtures[] | undefined
  readonly hashers?: readonly PasswordHasher[]
  readonly source?: CommittedSource | undefined
}

export interface Imported extends Review {
  readonly journeys: readonly Journey[]
  /** The requests that did not fit into their journeys. */
  readonly overLimit: number
  /** The patterns of `keep` and `mask` that name no field. */
  readonly unusedPatterns: readonly string[]
  /** The columns that the user masks, but whose type has no stand-ins. */
  readonly unmaskable: readonly string[]
  /** The headers of accepted requests that are named as signatures, but that no known key and scheme explain. */
  readonly unknownSignatures: readonly string[]
  /** The fields in which a stand-in has replaced a token of an earlier test. */
  readonly carriedFields: readonly string[]
  /** The tables that row security has hidden from the recorder. */
  readonly hiddenTables: readonly string[]
}

export async function journeysOf(recording: Recording): Promise<Imported> {
  const { name, streams, environments, source, hashers = [] } = recording
  const keys = keyVariablesOf(environments).map(({ value }) => value)
  const groups: Draft[][] = []
  for (const stream of streams) groups.push(...splitIntoJourneys(await Promise.all(stream.map(draftOf)), keys))
  groups.sort(([a], [b]) => a!.startedMs - b!.startedMs)
  const kept = groups.map((group) => group.slice(0, LIMITS.requestsPerJourney))
  const drafts = kept.flat().sort((a, b) => a.startedMs - b.startedMs)
  const fixtures = kept.map(([first]) => first!.fixtures ?? {})
  const initialRows =
    recording.initialRows ?? streams.flatMap((stream) => stream.find((one) => one.fixtures)?.fixtures ?? [])

  const rows = new RowIndex(fixtures)
  const rules = new FieldRules(recording)
  const evidence = { drafts, groups: kept, rows, initialRows, rules, source, keys }
  const found = await concealForeignHashes(evidence, findSecrets(evidence, environments), hashers)
  await rehashPasswords(found, drafts, rows, hashers)
  const table = new SecretTable(found.secrets, rules)
  const leaves = drafts.flatMap(({ request }) => leavesOf((map) => mapMessage(request, map)))
  const signed = [...found.secrets.values()].flatMap(({ signs }) => signs?.text ?? [])
  const sent = new Set([...found.origins.sent.keys(), ...leaves.map(([value]) => String(value)), ...signed])
  const concealedRows = new ConcealedRows(table, found.newHashes, ({ value }) => sent.has(value))
  const concealment: Concealment = { table, rows: concealedRows, signatures: found.signatures }
  const journeys = kept.map((group) => new JourneyBuilder(group, rows, concealment).build(name))

  const unsigned = drafts.filter((draft) => succeeded(draft.request) && !found.signatures.has(draft))
  return {
    journeys,
    ...reviewOf(journeys, found, environments, rules),
    overLimit: groups.flat().length - drafts.length,
    unusedPatterns: [...rules.unused],
    carriedFields: unique(
      [...found.origins.carried].flatMap(([token, field]) =>
        found.secrets.get(token)?.standIn === undefined ? [] : field,
      ),
    ),
    unmaskable: found.origins.unmaskable,
    unknownSignatures: unique(unsigned.flatMap(({ request }) => Object.keys(request.headers ?? {}))).filter((header) =>
      SIGNATURE_HEADER.test(header),
    ),
    hiddenTables: unique(
      fixtures.flatMap((one) => Object.values(one)).flatMap(({ hiddenTables = [] }) => hiddenTables),
    ),
  }
}
