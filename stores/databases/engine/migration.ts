import fs from 'node:fs'
import { join } from 'node:path'
import { aText, type Fields, fits } from '../../../sim/validation/checked.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { World } from '../../../sim/world.ts'
import type { ProgramSpec } from '../../../nodejs/host/program-spec.ts'
import { machineOf } from '../../../nodejs/machine.ts'
import { Place } from '../../../nodejs/helpers/place.ts'
import { type FileUrl, specOf } from '../../../nodejs/program-options.ts'
import type { SetUpOptions } from '../types.ts'
import type { Driver } from './driver.ts'
import { type DatabaseNode, machineOver } from './node.ts'
import { RUN_START } from './pool.ts'

const MAX_MIGRATION_MS = 600_000
const MIN_CPU_LIMIT_MS = 60_000
const MAX_SOURCE_DEPTH = 5
const MAX_SOURCE_BYTES = 2 ** 20
const SHOWN_LINES = 30
const REFUSED_LOCALLY = /ECONNREFUSED (?:127\.0\.0\.1|::1):/
const STACK_FRAME = /^\s+at /

/** The database and the user for the schema, the migration and the test's queries. */
export interface Account {
  readonly database: string
  readonly user: string
  readonly password?: string | undefined
}

const aName = fits(
  'a name of up to 63 ASCII letters, digits and the characters _ - . @',
  (value) => typeof value === 'string' && /^[\w.@-]{1,63}$/.test(value),
)

export const SET_UP_OPTIONS: Fields = {
  database: aName,
  user: aName,
  password: aText,
  migrate: fits(
    'the path of a program, or { run, env, arguments }',
    (value) => isPath(value) || isPath((value as { run?: unknown } | null)?.run),
  ),
}

export const SQL_OPTIONS: Fields = {
  ...SET_UP_OPTIONS,
  schema: fits('SQL text without NUL characters (read files as UTF-8), or a list of such texts', (value) =>
    [value].flat().every((text) => typeof text === 'string' && !text.includes('\0')),
  ),
}

export function sqlTexts(schema: string | readonly string[] = []): readonly string[] {
  return [schema].flat().map((text) => text.replaceAll(/^\uFEFF/gm, '').replaceAll('\r\n', '\n'))
}

export function urlOf(scheme: string, host: string, { database, user, password }: Account): string {
  const credentials = [user, password || []].flat().map(encodeURIComponent).join(':')
  return `${scheme}://${credentials && `${credentials}@`}${host}/${database}`
}

/** Raises the CPU limit per statement, because loading a schema can take longer than any statement of a run. */
export function forSetUp(driver: Driver): Driver {
  return { ...driver, maxStatementCpuMs: Math.max(driver.maxStatementCpuMs, MIN_CPU_LIMIT_MS) }
}

function isPath(value: unknown): value is string | FileUrl {
  return typeof value === 'string' || typeof (value as FileUrl | undefined)?.href === 'string'
}

export function migrationOf(option: SetUpOptions['migrate'], call: Error): ProgramSpec | undefined {
  if (option === undefined) return undefined
  const { run, ...options } = isPath(option) ? { run: option } : option
  // Tools such as knex find their configuration by listing the project.
  return specOf(run, { projectFiles: true, ...options }, call)
}

/** The inputs that determine the result of a migration, to be hashed. */
export function migrationInputs(spec: ProgramSpec | undefined): unknown {
  return spec && [migrationSources(spec.file), spec.arguments, spec.environment, [...spec.files]]
}

/** Runs the program in a world of its own, which starts at the time of the database's session. */
export function migrate(
  database: DatabaseNode,
  name: string,
  spec: ProgramSpec,
  variables: Readonly<Record<string, string>>,
  adviceFor: (output: string) => string = () => '',
): void {
  const environment = { ...variables, ...spec.environment }
  const shiftUs = database.session.now().wallUs - RUN_START.wallUs
  const id = `${name}-migration`
  const output: string[] = []
  const world = new World({
    seed: 1,
    protocol: {},
    scheduling: 'fixed',
    network: { latencyMs: [0.1, 0.1] },
    nodes: [
      { id: name, role: 'database', machine: () => machineOver(() => database) },
      { id, role: 'client', machine: () => machineOf({ ...spec, environment }) },
    ],
    noted: (node, line) => {
      if (node.id === id) output.push(line)
    },
  })
  for (const { clock } of world.nodes) clock.shiftWall(shiftUs)
  const program = world.node(id)
  const failure = (): string | undefined => world.findings[0]?.summary ?? world.processes.stops[0]?.reason
  try {
    world.run(MAX_MIGRATION_MS, () => program.ended || failure() !== undefined)
    // Deliver the data that the program sent just before it exited.
    world.run(world.nowMs + 1)
  } finally {
    world.kernels.dispose()
  }
  if (program.ended && failure() === undefined) return
  const reason =
    failure() ??
    `it did not exit within ${MAX_MIGRATION_MS / 60_000} virtual minutes. Close its connections when it is done.`
  const place = world.findings[0]?.thrownAt ?? spec.file
  // A whole stack trace would push its error message out of the last lines, so only the top frame is kept.
  const lines = output.filter((line, index) => !STACK_FRAME.test(line) || !STACK_FRAME.test(output[index - 1] ?? ''))
  const advice = [reason, ...output].some((line) => REFUSED_LOCALLY.test(line))
    ? [`In the simulation, the database is on the host ${name}, not on localhost. Its address is in DATABASE_URL.`]
    : []
  throw new UsageError(
    'bad-migration',
    [`The migration of ${name} (${place}) failed: ${reason}`, ...lines.slice(-SHOWN_LINES), ...advice].join('\n') +
      adviceFor([reason, ...output].join('\n')),
  )
}

/**
 * The texts that probably make up a migration: the program, and the project's SQL files and migration directories. Tokens
 * record their hash. Missing one costs only a warning, because each process runs the migration anew.
 */
export function migrationSources(program: string): readonly string[] {
  const { root } = new Place(program)
  const textsAt = (path: string, depth: number): readonly string[] => {
    try {
      const status = fs.lstatSync(path)
      if (status.isDirectory() && depth < MAX_SOURCE_DEPTH)
        return fs
          .readdirSync(path)
          .filter((name) => !/^\.|^(?:node_modules|dist|build|coverage)$/.test(name))
          .sort()
          .flatMap((name) => textsAt(join(path, name), depth + 1))
      if (!status.isFile() || !(path === program || /\.sql$|\/migrations\//i.test(path.slice(root.length)))) return []
      return [
        status.size > MAX_SOURCE_BYTES ? String(status.size) : fs.readFileSync(path, 'utf8').replaceAll('\r\n', '\n'),
      ]
    } catch {
      // What Petrel cannot read, the migration cannot read either.
      return []
    }
  }
  return [program, root].flatMap((path) => textsAt(path, 0))
}
