/** Turns what a recording has seen of a service into the settings with which `petrel init` would start it. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { Place } from '../../../nodejs/helpers/place.ts'
import { resolveFile } from '../../../nodejs/modules/resolve-file.ts'
import { readEnvFile } from '../../../nodejs/program-options.ts'
import type { FieldRules } from '../../../service-checks/journeys/import/secrets/field-rules.ts'
import { unique } from '../../../service-checks/search/data/lists.ts'
import type { Observed } from '../../service/observed.ts'
import type { RecordedExchange } from '../captured.ts'
import { sourceFiles } from '../project-files.ts'
import { committedSource } from '../project.ts'
import { commonestValues, type Concealed, concealed, isForService, type Values, withServiceNames } from './variables.ts'

export interface Observation extends Omit<Observed, 'schemas'>, Omit<Concealed, 'values'> {
  /** The package of the service. */
  readonly root: string
}

const ENV_FILE = /^\.env(?:\.|$)|\.env$/
const TEST_RUNNER = /[\\/]node_modules[\\/](?:\.bin[\\/])?(?:@?vitest|tinypool|jest|mocha|@?playwright|cypress|ava\b)/
/** A word in capitals, or any property of `env`. */
const VARIABLE_NAME = /\b[A-Z][A-Z\d_]+\b|(?<=\benv(?:\.|\[['"]))\w+/g
const SUBCOMMAND = /^[a-z]{2,12}$/
/** The system chooses a free port from here on. */
const FIRST_EPHEMERAL_PORT = 32_768

export function observe(
  exchanges: readonly RecordedExchange[],
  givenFile: string | undefined,
  output: string,
  rules: FieldRules,
): Observation {
  const cwd = commonest(exchanges.map(({ program }) => program.cwd))
  const root = new Place(givenFile === undefined ? join(cwd, 'package.json') : resolve(givenFile)).root
  const own = exchanges.filter(({ program }) => program.cwd === cwd)
  const { PORT: port = '', ...others } = commonestValues(own.map(({ program }) => program.variables))
  const all: Values = Number(port) > 0 && Number(port) < FIRST_EPHEMERAL_PORT ? { ...others, PORT: port } : others

  const { workspace } = new Place(join(root, 'package.json'))
  const candidates = unique([workspace, root]).flatMap(envFilesIn)
  const envFiles = loadedFiles(candidates, all)
  const fromFiles = Object.assign({}, ...envFiles.map((path) => readEnvFile(path))) as Values
  const names = new Set(candidates.flatMap((path) => Object.keys(readEnvFile(path))))
  for (const { text } of sourceFiles(workspace)) for (const name of text.match(VARIABLE_NAME) ?? []) names.add(name)

  const rest = Object.fromEntries(Object.entries(all).filter(([name, value]) => fromFiles[name] !== value))
  const { values, replaced, standIns } = concealed(rest, { rules, publishedAmong: publisherOf(root, output) })
  const [used, unused] = [true, false].map((isUsed) =>
    Object.fromEntries(
      Object.entries(values).filter(([name]) => isForService(name, rest[name]!, process.env, names) === isUsed),
    ),
  ) as [Values, Values]
  const servers = unique(own.filter(({ isFromOtherProcess }) => isFromOtherProcess).map(({ program }) => program))
  return {
    root,
    entries: servers.flatMap(({ command: [main, ...items] }) => {
      const file = main === undefined || TEST_RUNNER.test(main) ? undefined : resolveFile(main)
      // An option may hold a secret, so only subcommands are repeated.
      return file === undefined ? [] : { file, arguments: items.every((item) => SUBCOMMAND.test(item)) ? items : [] }
    }),
    envFiles,
    env: withServiceNames(used, (name) => names.has(name) && !(name in all)),
    spareVariables: unused,
    stores: unique(own.map(({ program }) => program)).flatMap(({ stores }) => stores),
    replaced,
    standIns,
  }
}

function commonest(values: readonly string[]): string {
  const countOf = (value: string): number => values.filter((one) => one === value).length
  return unique(values).sort((a, b) => countOf(b) - countOf(a))[0]!
}

function envFilesIn(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => !entry.isDirectory() && ENV_FILE.test(entry.name))
    .map(({ name }) => join(folder, name))
    .filter((path) => existsSync(path))
}

/**
 * A file counts as loaded if all its variables were set, most of them to its values, and no better match has those too.
 * The best match comes last, since it overrides the others.
 */
function loadedFiles(candidates: readonly string[], variables: Values): string[] {
  const matches = candidates.map((path) => {
    const entries = Object.entries(readEnvFile(path)).filter(([name]) => name in variables || name !== 'PORT')
    const equal = entries.filter(([name, value]) => variables[name] === value).map(([name]) => name)
    return { path, equal, isLoaded: entries.every(([name]) => name in variables) && equal.length * 2 > entries.length }
  })
  const explained = new Set<string>()
  const loaded: string[] = []
  for (const { path, equal, isLoaded } of matches.sort((a, b) => b.equal.length - a.equal.length)) {
    if (!isLoaded || equal.every((name) => explained.has(name))) continue
    for (const name of equal) explained.add(name)
    loaded.unshift(path)
  }
  return loaded
}

/** A value that a journey holds has been judged to be test data, and the service must have the same one. */
function publisherOf(root: string, output: string): (values: readonly string[]) => ReadonlySet<string> {
  return (values) => {
    const published = new Set(committedSource(root, resolve(output)).having(values))
    for (const name of readdirSync(output).filter((one) => one.endsWith('.json'))) {
      const text = readFileSync(join(output, name), 'utf8')
      for (const value of values) if (text.includes(JSON.stringify(value))) published.add(value)
    }
    return published
  }
}
