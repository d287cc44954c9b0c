/** Reads and writes the results of `--cache`, in the folder of reports. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Place } from '../../nodejs/helpers/place.ts'
import { writeReportFile } from '../../runner/project/report-files.ts'
import { reportsFolder } from '../../runner/project/saved-page.ts'
import { warn } from '../../runner/terminal/output.ts'
import type { UsedInputs } from '../../service-checks/agent/protocol.ts'
import { type CacheEntry, ResultCache } from '../../service-checks/in-suite/check/cache/result-cache.ts'
import type { Attempt } from '../../service-checks/in-suite/check/attempt.ts'
import type { Ledger } from '../../service-checks/in-suite/check/ledger.ts'
import { type Conditions, readConditions } from './cache-conditions.ts'
import { exportAttempts, seal, unseal } from './exported-data.ts'

/** Positions in the list of names. Most entries share thousands of names, which then take a few ranges. */
type Ranges = [from: number, until: number][]

interface Contents {
  readonly conditions: Conditions
  readonly names: readonly string[]
  readonly entries: readonly (Omit<CacheEntry, 'inputs'> & { readonly inputs: Record<keyof UsedInputs, Ranges> })[]
}

const REASONS = {
  damaged: 'it is damaged',
  'other build': 'Petrel has changed',
  date: 'the date has changed',
  node: 'Node.js has changed',
  packages: 'the packages have changed',
  configuration: 'package.json or the configuration of a tool has changed',
  options: 'the command, the options or the baseline have changed',
}

function mapInputs<From, To>(
  inputs: Record<keyof UsedInputs, From>,
  convert: (from: From) => To,
): Record<keyof UsedInputs, To> {
  const { code, files, variables, repeatedCode } = inputs
  return {
    code: convert(code),
    files: convert(files),
    variables: convert(variables),
    repeatedCode: convert(repeatedCode),
  }
}

function toRanges(names: readonly string[], positions: Map<string, number>): Ranges {
  for (const name of names) if (!positions.has(name)) positions.set(name, positions.size)
  const ranges: Ranges = []
  for (const position of names.map((name) => positions.get(name)!).sort((a, b) => a - b)) {
    const last = ranges.at(-1)
    if (last?.[1] === position) last[1]++
    else ranges.push([position, position + 1])
  }
  return ranges
}

/** The names by which a verdict is decided. A result is not saved if a mask would change one. */
function listDecidingNames(attempt: Attempt): string {
  if (attempt.status !== 'checked') return ''
  const findings = attempt.findings.map(({ finding }) => [finding.id, finding.known, finding.warningReasons])
  return JSON.stringify([attempt.spec, attempt.result.trials, attempt.result.known, findings])
}

export class CacheFile {
  readonly results: ResultCache
  private readonly path: string
  private readonly conditions: Conditions
  private readonly ledger: Ledger

  constructor(checkName: string, command: readonly string[], definedIn: string, ledger: Ledger) {
    const { shard } = ledger.rules
    const root = new Place(definedIn).workspace
    const suffix = shard === undefined ? '' : `-${shard.index}-of-${shard.of}`
    this.path = join(reportsFolder(), 'cache', `${checkName.replaceAll(/[^\w-]/g, '_')}${suffix}.json`)
    this.ledger = ledger
    this.conditions = readConditions(root, command, ledger.rules)
    const entries = existsSync(this.path) ? this.read() : []
    if (typeof entries === 'string') warn(`the cache is not used, because ${REASONS[entries]}`)
    this.results = new ResultCache(root, typeof entries === 'string' ? [] : entries)
  }

  save(): void {
    const all = this.results.entries
    const attempts = all.map(({ attempt }) => attempt)
    const masked = exportAttempts(attempts, this.ledger)
    const positions = new Map<string, number>()
    const entries = all.flatMap((entry, at) => {
      const attempt = masked[at]!
      if (listDecidingNames(attempt) !== listDecidingNames(entry.attempt)) return []
      return { ...entry, attempt, inputs: mapInputs(entry.inputs, (names) => toRanges(names, positions)) }
    })
    const contents: Contents = { conditions: this.conditions, names: [...positions.keys()], entries }
    try {
      writeReportFile(this.path, `${JSON.stringify({ schema: 1, ...seal(contents) })}\n`)
    } catch (error) {
      // Only warn, so that this error does not hide the verdict.
      warn(`could not write ${this.path}: ${String(error)}. PETREL_REPORT_DIR selects another folder.`)
    }
  }

  private read(): readonly CacheEntry[] | keyof typeof REASONS {
    try {
      const text = readFileSync(this.path, 'utf8')
      const contents = unseal<Contents>(JSON.parse(text))
      if (typeof contents === 'string') return contents
      const { conditions, names, entries } = contents
      for (const name of Object.keys(this.conditions) as (keyof Conditions)[])
        if (conditions[name] !== this.conditions[name]) return name
      this.ledger.secrets.reserveMasksIn(text)
      const toNames = (ranges: Ranges): string[] => ranges.flatMap(([from, until]) => names.slice(from, until))
      return entries.map((entry) => ({ ...entry, inputs: mapInputs(entry.inputs, toNames) }))
    } catch {
      return 'damaged'
    }
  }
}
