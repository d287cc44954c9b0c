import type { RedisPersistence } from '../../types.ts'
import type { Link, Words } from './link.ts'
import type { Value } from './resp.ts'

export interface ScratchOptions {
  readonly persistence: RedisPersistence
  readonly settings: Readonly<Record<string, string>>
}

/** The numbered database that stands for one simulated server. */
export interface Scratch {
  readonly options: ScratchOptions
  readonly version: string
  readonly owner: string
  /** Channels belong to the whole server, so those of services start with this. */
  readonly channelPrefix: string
  isWrite(command: string): boolean
  /** Connects as a user that can reach no other database. `protocol` is 2 or 3. */
  connect(protocol: string): Promise<Link>
  /** Runs one of Petrel's own scripts. */
  evaluate(script: string, words?: Words): Promise<Value>
  killScript(): Promise<unknown>
}
