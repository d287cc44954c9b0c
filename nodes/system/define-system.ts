import type { Schema } from '../../sim/machine/protocol.ts'
import { userFile } from '../../sim/process/user-frame.ts'
import {
  aCount,
  aFlag,
  aFunction,
  anyText,
  aRecord,
  type Check,
  fits,
  mustPass,
  record,
  valuesOf,
} from '../../sim/validation/checked.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Roles, System, SystemDefinition } from './system.ts'

/** These names become names of folders, containers and hosts. */
const NAME = /^[a-z][a-z\d-]*$/
/** Scenarios have nodes of these roles. */
const RESERVED_ROLES: ReadonlySet<string> = new Set(['client', 'outside', 'database'])

const NO_PARAMETERS: Schema<unknown> = {
  safeParse: (value) =>
    typeof value === 'object' && value !== null && Object.keys(value).length === 0
      ? { success: true, data: {} }
      : { success: false, error: { message: 'the system has no parameters' } },
}

const orFunction =
  (check: Check): Check =>
  (value) =>
    typeof value === 'function' ? undefined : check(value)

const anHttp = record({ required: { routes: aRecord, request: aFunction, response: aFunction }, open: true })

const someRoles = valuesOf(
  record({
    required: { count: aCount, machine: aFunction },
    optional: {
      nameOf: aFunction,
      protocol: aRecord,
      firstDisk: aFunction,
      http: orFunction(anHttp),
      whyNotReady: aFunction,
      gauges: valuesOf(record({ required: { help: anyText, read: aFunction }, optional: { label: anyText } })),
      properties: aFunction,
      client: aFunction,
      hasGateway: aFlag,
      replication: aRecord,
    },
  }),
)

const aDefinition = record({
  required: {
    name: fits('lower-case letters, digits and -', (value) => typeof value === 'string' && NAME.test(value)),
    roles: orFunction(someRoles),
  },
  optional: {
    about: anyText,
    parameters: fits('a schema, such as z.object({ … })', (value) => typeof Object(value).safeParse === 'function'),
    defaultParameters: aRecord,
    protocol: aRecord,
    outside: valuesOf(aFunction),
  },
})

/** Describes a system once. `defineScenario` simulates it, and `petrel setup`, `up` and `node` deploy it. */
export function defineSystem<Parameters = Readonly<Record<never, never>>>(
  definition: SystemDefinition<Parameters>,
): System<Parameters> {
  const owner = `defineSystem(${definition?.name ?? ''})`
  mustPass(aDefinition, definition, 'bad-system', owner)
  const { roles, outside = {}, parameters = NO_PARAMETERS as Schema<Parameters> } = definition
  const mistake = findMistake(typeof roles === 'function' ? undefined : roles, Object.keys(outside))
  if (mistake !== undefined) throw new UsageError('bad-system', `${owner}: ${mistake}.`)
  return { ...definition, parameters, definedIn: userFile(new Error('called')) }
}

function findMistake(roles: Roles<never> | undefined, outside: readonly string[]): string | undefined {
  const names = Object.keys(roles ?? {})
  if (roles !== undefined && names.length === 0) return 'a system needs a role'
  const badName = [...names, ...outside].find((name) => !NAME.test(name) || /\d$/.test(name) || name === 'c')
  if (badName !== undefined) return `rename "${badName}". Use lower-case letters and -, and do not end with a digit`
  const reserved = names.find((name) => RESERVED_ROLES.has(name))
  if (reserved !== undefined) return `rename the role "${reserved}", which scenarios use for their own nodes`
  const double = outside.find((name) => names.includes(name))
  if (double !== undefined) return `"${double}" names both a role and an outside service`
  const replicated = names.slice(1).find((name) => roles![name]!.replication !== undefined)
  return replicated && `only the first role can be replicated, and "${replicated}" is not the first`
}
