/** Reuses the result of a goal if nothing that it depends on has changed since an earlier check. */
import { scryptSync } from 'node:crypto'
import { toProjectPath } from '../../../agent/inputs/code-units.ts'
import type { AgentCaller, Inputs, UsedInputs } from '../../../agent/protocol.ts'
import type { Attempt } from '../attempt.ts'
import { type Goal, listDatabases } from '../goals.ts'
import { bodyOf } from '../../hub/requests.ts'
import { FileHashes } from './file-hashes.ts'
import { fingerprintGoal, hashText } from './fingerprint.ts'
import { maskGenerated, maskTemporaryFolder } from './generated-values.ts'

/** What the hub knows of a goal before any trial. Each field is a hash. */
export interface Situation {
  readonly goal: string
  readonly schema: string
  readonly data: string
}

export interface CacheEntry extends Situation {
  readonly inputs: UsedInputs
  readonly hashes: Readonly<Record<keyof Inputs, string>>
  readonly attempt: Attempt
}

/** Why a goal with a saved result is checked again. */
export type CacheMiss =
  | { readonly changed: 'schema' | 'data' | keyof Inputs }
  | { readonly changed: 'new input'; readonly name: string }

export interface Lookup {
  readonly situation: Situation
  readonly attempt?: Attempt
  readonly miss?: CacheMiss | undefined
}

/**
 * The most results that are saved for one goal. A goal has up to three attempts, and the order of workers decides which
 * test reaches it first.
 */
const MAX_ENTRIES_PER_GOAL = 6
const SLOW_HASH_BYTES = 32

const slowHashes = new Map<string, string>()

/** Hashes a text that may contain a password, slowly enough to resist guessing. */
export function hashSlowly(text: string): string {
  if (!slowHashes.has(text)) slowHashes.set(text, scryptSync(text, 'petrel', SLOW_HASH_BYTES).toString('base64'))
  return slowHashes.get(text)!
}

/** A conclusive attempt has no obstacle or doubt. Any other may depend on timing, or go better in another run. */
function isConclusive(attempt: Attempt): boolean {
  if (attempt.isTooLate === true || attempt.status === 'obstructed') return false
  if (attempt.status === 'not applicable') return attempt.wasObstructed !== true
  const { obstacles, result, findings } = attempt
  if (findings.some(({ obstacle }) => obstacle !== undefined)) return false
  return obstacles.length + result.unknown.length + result.repaired.length === 0
}

/** Lists the files whose lines the findings quote. Any edit of such a file can move those lines. */
function listQuotedFiles(attempt: Attempt): readonly string[] {
  if (attempt.status !== 'checked') return []
  const steps = attempt.findings.flatMap(({ finding }) => finding.cause?.steps ?? [])
  return steps.flatMap(({ source }) => source?.file ?? [])
}

export class ResultCache {
  readonly root: string
  private readonly saved: ReadonlyMap<string, readonly CacheEntry[]>
  private readonly used = new Set<CacheEntry>()
  private readonly files: FileHashes

  constructor(root: string, entries: readonly CacheEntry[]) {
    this.root = root
    this.saved = Map.groupBy(entries, ({ goal }) => goal)
    this.files = new FileHashes(root)
  }

  /** The entries to save: those of this check, and as many earlier ones as there is room for. */
  get entries(): readonly CacheEntry[] {
    const all = new Set([...this.used, ...[...this.saved.values()].flat()])
    const byGoal = Map.groupBy([...all], ({ goal }) => goal)
    return [...byGoal.values()].flatMap((entries) => entries.slice(0, MAX_ENTRIES_PER_GOAL))
  }

  /** Looks up the saved result of a goal. `context` has whatever else decides which trials the goal gets. */
  async find(goal: Goal, context: unknown, process: AgentCaller): Promise<Lookup> {
    const situation = await describeSituation(goal, context)
    const ofGoal = this.saved.get(situation.goal) ?? []
    if (ofGoal.length === 0) return { situation }
    const withSchema = ofGoal.filter(({ schema }) => schema === situation.schema)
    if (withSchema.length === 0) return { situation, miss: { changed: 'schema' } }

    let miss: CacheMiss | undefined
    for (const entry of withSchema.filter(({ data }) => data === situation.data)) {
      const change = await this.findChange(entry, process)
      miss ??= change
      if (change !== undefined) continue
      await process.call('noteRepeatedCode', entry.inputs.repeatedCode)
      this.used.add(entry)
      return { situation, attempt: { ...entry.attempt, isReused: true } }
    }
    return { situation, miss: miss ?? { changed: 'data' } }
  }

  /** Saves the result of an attempt. Call this right after its trials. */
  async add(situation: Situation, attempt: Attempt, process: AgentCaller): Promise<void> {
    if (!isConclusive(attempt)) return
    const used = await process.call('takeInputs')
    const quoted = listQuotedFiles(attempt).map((file) => toProjectPath(this.root, file))
    const inputs = { ...used, files: [...new Set([...used.files, ...quoted])] }
    const { hashes } = await this.readInputs(inputs, process)
    this.used.add({ ...situation, inputs, hashes, attempt })
  }

  private async findChange(entry: CacheEntry, process: AgentCaller): Promise<CacheMiss | undefined> {
    const { hashes, newInput } = await this.readInputs(entry.inputs, process)
    for (const kind of ['code', 'files', 'variables'] as const)
      if (hashes[kind] !== entry.hashes[kind]) return { changed: kind }
    return newInput === undefined ? undefined : { changed: 'new input', name: newInput }
  }

  private async readInputs(
    inputs: Inputs,
    process: AgentCaller,
  ): Promise<Pick<CacheEntry, 'hashes'> & { newInput: string | undefined }> {
    const { codeHash, variables, newInput } = await process.call('readInputs', inputs)
    const withoutPaths = (value: string): string => maskTemporaryFolder(value.replaceAll(this.root, ''))
    const portable = variables.map((values) => values.map((value) => value && withoutPaths(value)))
    const hashes = {
      code: codeHash,
      files: this.files.hashAll(inputs.files),
      variables: hashSlowly(maskGenerated(portable, Date.now()).text),
    }
    return { hashes, newInput }
  }
}

async function describeSituation(goal: Goal, context: unknown): Promise<Situation> {
  const schemas = await Promise.all(listDatabases(goal).map((database) => database.describeSchema()))
  // A response can show state in memory, which the rows do not.
  const responses = goal.requests.map(({ original }) => bodyOf(original.captured.response))
  return {
    goal: hashText(goal.key),
    schema: hashText(schemas.sort().join()),
    data: fingerprintGoal(goal, [goal.variant, responses, context]),
  }
}
