/** A check of journeys as plain data. A worker cannot load the file of a test, but it can build the check from this. */
import { isRegExp } from 'node:util/types'
import { compileFunction } from 'node:vm'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { mongodb } from '../../stores/databases/mongodb/mongodb.ts'
import { mysql } from '../../stores/databases/mysql/mysql.ts'
import { postgres } from '../../stores/databases/postgres/postgres.ts'
import { redis } from '../../stores/databases/redis/redis.ts'
import { rabbitmq } from '../../stores/rabbitmq/rabbitmq.ts'
import { httpFake } from '../../service-checks/script/fakes/http-fake.ts'
import { smtp } from '../../service-checks/script/fakes/smtp.ts'
import { journeysScenario } from '../../service-checks/journeys/check/journeys-scenario.ts'
import type { JourneysSetup } from '../../service-checks/journeys/check/types.ts'
import { type FactoryCall, factoryCallOf } from '../../stores/contract/portable.ts'

type Services = JourneysSetup<unknown>['services']

export interface PortableCheck {
  readonly name: string
  readonly testFile: string
  readonly options: Omit<JourneysSetup<unknown>, 'services'>
  readonly services: readonly (readonly [name: string, { call: FactoryCall } | { options: Services[string] }])[]
}

const FACTORIES = { postgres, mysql, mongodb, redis, rabbitmq, smtp, httpFake }

/** Undefined if an option has a function, or anything else that a copy would lose. */
export function portableCheck(
  name: string,
  { services: given, ...options }: JourneysSetup<unknown>,
  testFile: string,
): PortableCheck | undefined {
  const services = Object.entries(given).map(([service, value]) => {
    const call = factoryCallOf(value)
    return [service, call === undefined ? { options: value } : { call }] as const
  })
  const check = { name, testFile, options, services }
  return isPlain(check, new Set()) ? structuredClone(check) : undefined
}

export async function scenarioOfCheck({ name, testFile, options, services }: PortableCheck): Promise<Scenario> {
  const made = services.map(([service, how]) => [service, 'call' in how ? make(how.call) : how.options])
  const scenario = journeysScenario(name, { ...options, services: Object.fromEntries(made) }, testFile)
  await scenario.prepare?.()
  return scenario
}

/** A factory finds the file of its caller on the stack. */
function make({ factory, arguments: items, caller = '' }: FactoryCall): unknown {
  const call = compileFunction('return factory(...items)', ['factory', 'items'], { filename: caller })
  return call(FACTORIES[factory], items)
}

/** Under jest, the objects of a test file have the prototypes of another realm. */
function isPlain(value: unknown, ancestors: ReadonlySet<object>): boolean {
  if (typeof value !== 'object') return typeof value !== 'function' && typeof value !== 'symbol'
  if (value === null || isRegExp(value)) return true
  const prototype = Object.getPrototypeOf(value) as object | null
  const isData = Array.isArray(value) || prototype === null || Object.getPrototypeOf(prototype) === null
  const inner = new Set([...ancestors, value])
  return isData && !ancestors.has(value) && Object.values(value).every((item) => isPlain(item, inner))
}
