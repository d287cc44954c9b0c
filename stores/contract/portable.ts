/** Remembers how Petrel's own services were made, so that a worker thread can make them again. */
import { userFrame } from '../../sim/process/user-frame.ts'

export interface FactoryCall {
  readonly factory: 'postgres' | 'mysql' | 'mongodb' | 'redis' | 'rabbitmq' | 'smtp' | 'httpFake'
  readonly arguments: readonly unknown[]
  /** The file at which relative paths in the arguments start. */
  readonly caller: string | undefined
}

const calls = new WeakMap<object, FactoryCall>()

/** Returns the service. */
export function madeBy<Service extends object>(
  factory: FactoryCall['factory'],
  items: readonly unknown[],
  service: Service,
): Service {
  calls.set(service, { factory, arguments: items, caller: userFrame(new Error('called'))?.replace(/:\d+:\d+$/, '') })
  return service
}

export function factoryCallOf(service: object): FactoryCall | undefined {
  return calls.get(service)
}
