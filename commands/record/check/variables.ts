/** Chooses the variables of a written check from those of the tests, and keeps their secrets out of it. */
import { parseDatabaseUrl } from '../../../stores/databases/stores.ts'
import type { FieldRules } from '../../../service-checks/journeys/import/secrets/field-rules.ts'
import { opaqueWordsOf } from '../../../service-checks/journeys/import/secrets/opaque.ts'
import { standInFor } from '../../../service-checks/journeys/import/secrets/stand-ins.ts'
import { isSecretVariable, secretValues, type Variables } from '../../../sim/process/secret-variables.ts'
import { markedCredentialsIn, providerKeysIn } from '../../../sim/secrets/policy.ts'

export type Values = Readonly<Record<string, string>>

/** Set by shells, package managers, task runners and test runners. */
const TOOL_VARIABLE =
  /^(?:(?:npm|pnpm|yarn|berry|corepack|nvm|turbo|nx|vitest|tinypool|jest|ts_jest|ts_node|tsx|mocha|nyc|petrel|xdg|lc|ssh)(?:_|$)|node_(?!env$|config)|_)|^(?:node|path|manpath|home|pwd|oldpwd|init_cwd|project_cwd|shlvl|shell|term|user|logname|hostname|lang|editor|tmpdir|temp|tmp|ci|(?:force_|no_)?color|force_tty|(?:https?|all|no)_proxy|checkpoint_disable)$/i
/** What Vite sets for `import.meta.env`. */
const VITE_VARIABLES: Readonly<Record<string, RegExp>> = {
  TEST: /^true$/,
  MODE: /^test$/,
  BASE_URL: /^\/$/,
  DEV: /^1?$/,
  PROD: /^1?$/,
  SSR: /^1?$/,
}
/** Node.js and database drivers read these, so the project need not mention them. */
const IMPLICIT = /^(?:NODE_ENV|TZ|PG(?:HOST|PORT|USER|DATABASE)|(?:DB|DATABASE)_\w+)$/
const URL_PASSWORD = /:\/\/[^\s/:@]*:([^\s/]+)@/
/** These are settings whatever their names are, as in `AUTH=off`. */
const SETTING = /^(?:|true|false|on|off|yes|no|none|\d{1,3})$/i

/** Test files may differ, so each variable gets the value that most requests had. */
export function commonestValues(environments: readonly Variables[]): Values {
  const weights = new Map<Variables, number>()
  for (const variables of environments) weights.set(variables, (weights.get(variables) ?? 0) + 1)
  const counts = new Map<string, Map<string | undefined, number>>()
  for (const name of new Set([...weights.keys()].flatMap(Object.keys))) {
    const ofName = new Map<string | undefined, number>()
    for (const [variables, weight] of weights) ofName.set(variables[name], (ofName.get(variables[name]) ?? 0) + weight)
    counts.set(name, ofName)
  }
  const entries = Array.from(counts).flatMap(([name, ofName]) => {
    const [value] = [...ofName].filter(([one]) => one !== undefined).sort(([, a], [, b]) => b - a)[0] ?? []
    const isOfTool = TOOL_VARIABLE.test(name) || VITE_VARIABLES[name]?.test(value ?? '') === true
    return value === undefined || isOfTool ? [] : [[name, value] as const]
  })
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)))
}

/** What the shell has passed on is mostly not meant for the service, unless the project names it. */
export function isForService(
  name: string,
  value: string,
  shell: Variables,
  namesInProject: ReadonlySet<string>,
): boolean {
  return shell[name] !== value || namesInProject.has(name) || IMPLICIT.test(name)
}

/** Tests often read `TEST_DATABASE_URL` where the service reads `DATABASE_URL`, so that gets the same value. */
export function withServiceNames(variables: Values, isUnsetAndNamed: (name: string) => boolean): Values {
  const aliases = Object.entries(variables)
    .map(([name, value]) => [name.replace(/^TEST_|_TEST(?=_|$)/, ''), value] as const)
    .filter(([name]) => isUnsetAndNamed(name))
  return { ...Object.fromEntries(aliases), ...variables }
}

export interface Publicity {
  readonly rules: FieldRules
  /** Those of the values that are in files which the user commits anyway. */
  publishedAmong(values: readonly string[]): ReadonlySet<string>
}

export interface Concealed {
  readonly values: Values
  /** The variables that have a stand-in, other than for the password of a database. */
  readonly replaced: readonly string[]
  /** By the secret that each replaces. */
  readonly standIns: ReadonlyMap<string, string>
}

/** Unlike in a journey, what only looks random is replaced too: a variable is where a key is usually kept. */
export function concealed(variables: Values, { rules, publishedAmong }: Publicity): Concealed {
  const suspects = new Map(Object.entries(variables).map(([name, value]) => [name, suspectsIn(name, value, rules)]))
  const published = publishedAmong([...suspects.values()].flat())
  const standIns = new Map<string, string>()
  const replace = (name: string, value: string): string =>
    suspects.get(name)!.reduce((text, secret) => {
      if (!text.includes(secret) || (published.has(secret) && rules.of(name) !== 'mask')) return text
      if (!standIns.has(secret)) standIns.set(secret, standInFor(secret, false, name, new Set(standIns.values())))
      // A short password may also occur in the rest of its URL.
      const [before, after] = secret === URL_PASSWORD.exec(text)?.[1] ? [':', '@'] : ['', '']
      return text.replaceAll(before + secret + after, () => before + standIns.get(secret)! + after)
    }, value)
  const values = Object.fromEntries(Object.entries(variables).map(([name, value]) => [name, replace(name, value)]))
  const replaced = Object.keys(values).filter(
    (name) => values[name] !== variables[name] && parseDatabaseUrl(variables[name]!) === undefined,
  )
  return { values, replaced, standIns }
}

function suspectsIn(name: string, value: string, rules: FieldRules): string[] {
  if (rules.of(name) === 'keep') return []
  if (rules.of(name) === 'mask' || (isSecretVariable(name) && !SETTING.test(value))) return value === '' ? [] : [value]
  const parameters = URL.canParse(value) ? [...new URL(value).searchParams] : []
  return [
    ...(URL_PASSWORD.exec(value)?.slice(1) ?? []),
    ...secretValues({ [name]: value }).keys(),
    ...parameters.flatMap(([key, text]) => (isSecretVariable(key) && !SETTING.test(text) ? text : [])),
    ...[...providerKeysIn(value), ...markedCredentialsIn(value)].map((mention) => mention.value),
    ...opaqueWordsOf(value),
    // That takes a long encoded key for a file.
    ...(value.match(/[\w+/-]{200,}/g) ?? []),
  ]
}
