/** The baseline: findings that `petrel accept` has accepted. Its entries are those of the option `known`. */
import { existsSync, readFileSync } from 'node:fs'
import { join, relative, sep } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { Place } from '../../nodejs/helpers/place.ts'
import { isTree } from './data/values.ts'
import { decodeInput } from '../../sim/encoding/text.ts'

export const BASELINE_FILE = 'petrel-baseline.json'

/** The entries of each check, by the file that defines it and by its name. Checks in two files may have one name. */
export type Baseline = Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>

/** The baseline of the project that has a test file, and the name of that file in it. */
export function baselinePlaceOf(testFile: string): { readonly path: string; readonly file: string } {
  const { root } = new Place(testFile)
  return { path: join(root, BASELINE_FILE), file: relative(root, testFile).replaceAll(sep, '/') }
}

export function readBaseline(path: string): Baseline {
  if (!existsSync(path)) return {}
  const refuse = (reason: string, cause?: unknown): never => {
    throw new UsageError('bad-option', `${path} ${reason}. Repair it, or delete it and accept the findings again.`, {
      cause,
    })
  }
  let document: unknown
  try {
    document = JSON.parse(decodeInput(readFileSync(path), path))
  } catch (error) {
    refuse(`is not JSON in UTF-8 (${(error as Error).message.replaceAll(/\p{Cc}/gu, ' ')})`, error)
  }
  const { schema, accepted } = Object(document) as { schema?: unknown; accepted?: unknown }
  if (schema !== 1) refuse('is not a baseline of this version of Petrel')
  const isMapOf = (value: unknown, isItem: (item: unknown) => boolean): boolean =>
    isTree(value) && !Array.isArray(value) && Object.values(value).every(isItem)
  const isEntries = (value: unknown): boolean =>
    Array.isArray(value) && value.every((entry) => typeof entry === 'string')
  if (!isMapOf(accepted, (checks) => isMapOf(checks, isEntries)))
    refuse('must list strings by file and by check in "accepted"')
  return accepted as Baseline
}

/** Sorted, with one entry on each line, so that a change is easy to review. */
export function baselineText(baseline: Baseline): string {
  const sorted = <Value>(map: Readonly<Record<string, Value>>): [string, Value][] =>
    Object.entries(map).sort(([a], [b]) => (a < b ? -1 : 1))
  const files = sorted(baseline).flatMap(([file, checks]) => {
    const used = sorted(checks).flatMap(([name, entries]) =>
      entries.length === 0 ? [] : [[name, [...entries].sort()]],
    )
    return used.length === 0 ? [] : [[file, Object.fromEntries(used)]]
  })
  return `${JSON.stringify({ schema: 1, accepted: Object.fromEntries(files) }, undefined, 2)}\n`
}

export function entriesOf(baseline: Baseline, file: string, name: string): readonly string[] {
  return Object.hasOwn(baseline, file) && Object.hasOwn(baseline[file]!, name) ? baseline[file]![name]! : []
}

/** The options of a check, with its entries of the baseline added to `known`. */
export function withAccepted<Setup extends { readonly known?: readonly (string | RegExp)[] | undefined }>(
  setup: Setup,
  name: string,
  testFile: string,
): Setup {
  const { path, file } = baselinePlaceOf(testFile)
  const accepted = entriesOf(readBaseline(path), file, name)
  return accepted.length === 0 ? setup : { ...setup, known: [...(setup.known ?? []), ...accepted] }
}
