import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { DATABASE_KINDS, type DatabaseKind } from '../../../service-checks/journeys/format/journey.ts'
import { sourceFiles } from '../project-files.ts'
import type { RecordOptions } from '../record-options.ts'

export type CheckPlan = 'write' | 'update the schema'

/** No test runner takes this name for a test, so the project's suite stays as fast as it was. */
export const CHECK_FILE = 'check.mjs'
export const SCHEMA_HEADER = '-- Written by petrel record, which updates it. Delete this line to keep your own changes.'

export function schemaFileOf(kind: DatabaseKind): string {
  return `schema.${kind}.sql`
}

/** Undefined if a recording has nothing to write besides its journeys. */
export function checkPlanOf(
  { output, check }: RecordOptions,
  existingCheck: string | undefined,
): CheckPlan | undefined {
  if (check === false) return undefined
  if (existingCheck === undefined) return 'write'
  const files = DATABASE_KINDS.map((kind) => join(output, schemaFileOf(kind)))
  const isWritten = (file: string): boolean => existsSync(file) && readFileSync(file, 'utf8').startsWith(SCHEMA_HEADER)
  return files.some(isWritten) ? 'update the schema' : undefined
}

/** The file that checks the journeys. One in another package, such as the copy that `petrel demo` leaves, does not count. */
export function findCheck(root: string, output: string): string | undefined {
  const written = join(output, CHECK_FILE)
  if (existsSync(written)) return written
  for (const { path, text } of sourceFiles(root))
    if (/\b(?:check|define)Journeys\(/.test(text) && !isInNestedPackage(path, root)) return path
  return undefined
}

function isInNestedPackage(path: string, root: string): boolean {
  const folder = dirname(path)
  return folder !== root && (existsSync(join(folder, 'package.json')) || isInNestedPackage(folder, root))
}
