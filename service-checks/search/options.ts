/** Validates the options of `checkOperations`, and fills in their defaults. */
import { SEVERITIES } from '../results/operation-results.ts'
import {
  aFlag,
  aFunction,
  aRecord,
  aText,
  type Check,
  type Fields,
  fits,
  listOf,
  mustPass,
  oneOf,
  record,
} from '../../sim/validation/checked.ts'
import type { ServiceProvider } from '../../stores/contract/service-provider.ts'
import { toMs } from '../script/duration.ts'
import { withInlineFakes } from '../script/fake-service.ts'
import { aPattern } from '../script/step.ts'
import type { Duration, ServiceOptions } from '../script/types.ts'
import { isProgram, type Operation, type ServiceTraits, type Spec } from './data/spec.ts'
import { isTree } from './data/values.ts'
import type { OperationOptions, OperationsSetup } from './types.ts'

const MAX_OPERATIONS = 500
/** The shortest wait after a trial, which `settle` must cover. */
const MIN_SETTLE_MS = 2000

const OPERATION = record({
  required: { run: aFunction },
  optional: { retryable: aFlag, read: aFlag, anyOrder: aFlag, alternatives: listOf(aFunction), deriveArguments: aFlag },
})

function anObjectOf(description: string, isValid: (values: readonly unknown[]) => boolean): Check {
  return fits(description, (given) => isTree(given) && !Array.isArray(given) && isValid(Object.values(given)))
}

export const OPERATIONS_FIELDS: Readonly<Record<'required' | 'optional', Fields>> = {
  required: {
    services: aRecord,
    operations: anObjectOf(
      `an object with 1 to ${MAX_OPERATIONS} operations`,
      ({ length }) => length >= 1 && length <= MAX_OPERATIONS,
    ),
  },
  optional: {
    setup: aFunction,
    observe: aFunction,
    outcome: aFunction,
    fakes: listOf(aText),
    ignore: listOf(aText),
    strict: listOf(aText),
    atLeastOnce: listOf(aText),
    idempotencyKeys: listOf(aText),
    failureStates: anObjectOf("an object such as { 'orders.status': 'failed' }", (values) =>
      values.flat().every((value) => ['string', 'number', 'boolean'].includes(typeof value)),
    ),
    compensations: anObjectOf("an object such as { 'bank/POST /charges': 'bank/POST /refunds' }", (values) =>
      values.every((value) => typeof value === 'string'),
    ),
    deriveArguments: aFlag,
    prune: aFlag,
    failOn: oneOf(SEVERITIES),
    timeBudget: fits('a duration', (value) => toMs(value as Duration) > 0),
    known: listOf(aPattern),
    settle: fits('a duration of at least 2 s', (value) => toMs(value as Duration) >= MIN_SETTLE_MS),
  },
}

export function specOf(setup: OperationsSetup<unknown>): Spec {
  const { fakes = [] } = withInlineFakes(setup)
  const { ignore = [], strict = [], atLeastOnce = [], known = [], idempotencyKeys = [] } = setup
  const { failureStates = {}, compensations = {}, deriveArguments = true, settle = '2m', prune = true } = setup
  const operations = Object.entries(setup.operations).flatMap(([name, given]) =>
    requestsOf(name, typeof given === 'function' ? { run: given } : given, deriveArguments),
  )
  const services = Object.entries(setup.services).map(([name, service]) => [name, describeService(service)])
  const lists = { fakes, ignore, strict, atLeastOnce, known, idempotencyKeys }
  return {
    ...setup,
    ...lists,
    services: Object.fromEntries(services),
    prune,
    failureStates,
    compensations,
    operations: Object.fromEntries(operations),
    settleMs: toMs(settle),
  }
}

/** Returns the traits of a service. The definition may not have been validated yet. */
function describeService(definition: unknown): ServiceTraits {
  const service: Partial<ServiceOptions & ServiceProvider> = Object(definition)
  const { replicas, faults } = service
  if ('run' in service) return { kind: 'program', replicas, faults }
  if ('replicaOf' in service) return { kind: 'read replica', faults }
  return { kind: service.state === undefined ? 'opaque' : 'store', faults }
}

/** Call this once the services have been validated. */
export function checkFakes(spec: Spec): void {
  const programs = Object.keys(spec.services).filter((name) => isProgram(spec, name))
  mustPass(listOf(oneOf(programs)), spec.fakes, 'bad-option', 'fakes')
}

function requestsOf(
  name: string,
  options: OperationOptions<unknown>,
  derivesByDefault: boolean,
): [label: string, Operation][] {
  mustPass(OPERATION, options, 'bad-option', `the operation ${name}`)
  const { read = false, retryable = false, anyOrder = false, alternatives = [] } = options
  const { deriveArguments = derivesByDefault && alternatives.length === 0 } = options
  const common = {
    name,
    isRead: read,
    isRetryable: retryable,
    isOrderFree: anyOrder,
    derivesArguments: deriveArguments && !read,
  }
  return [options.run, ...alternatives].map((run, index) => [
    index === 0 ? name : `${name} (alternative ${index})`,
    { ...common, run },
  ])
}
