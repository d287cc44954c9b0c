import { ISOLATION_ADVICE } from '../../explore/scenario/async-nodes.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { isSecretName } from '../../sim/secrets/policy.ts'
import { Addresses } from '../../nodejs/builtins/sockets/addresses.ts'
import { running } from '../../nodejs/host/current.ts'
import { codedError } from '../../nodejs/host/errors.ts'
import type { Program } from '../../nodejs/host/program.ts'
import type { ProcessKernel } from '../../sim/process/process-kernel.ts'

/** What the sockets, the server and the storage of one process have in common. */
export class IoHost {
  readonly program: Program
  /** The key of `node.storage` that each pending sync is for, by the number of its request. */
  readonly syncingKeys = new Map<number, string>()
  readonly kernel: ProcessKernel
  readonly id: NodeId
  readonly addresses: Addresses
  /** Collects binary payloads for the scenario's `decode`. Undefined unless the run is traced. */
  readonly payloads: Uint8Array[] | undefined
  /** Collects what is stored under the name of a credential, for reports to mask. Undefined unless the run is traced. */
  private readonly storedSecrets: unknown[] | undefined
  /** Whether the code has read or written `node.storage`. */
  hasUsedStorage = false
  /** When a fault last made `node.storage` or the storage of a tab fail. */
  storageFailedAtMs = -Infinity
  /** True while `read` or an invariant runs. */
  isInspected = false
  /** How often such a function has tried to use the network or the disk. */
  refusedCalls = 0
  /** Hears of a connection that waits in a pool, and so says nothing about what the node is doing. */
  onIdleConnection: ((socket: number) => void) | undefined
  /** Hears of each request that a browser is about to write. */
  onRequest: ((socket: number, isBeacon: boolean) => void) | undefined

  constructor(program: Program, payloads: Uint8Array[] | undefined, storedSecrets?: unknown[]) {
    this.storedSecrets = storedSecrets
    this.program = program
    this.kernel = program.ctx.kernel as ProcessKernel
    this.id = program.ctx.self
    this.addresses = new Addresses(program)
    this.payloads = payloads
  }

  /** The time since the run began, whatever the node's clock says. */
  get elapsedMs(): number {
    return this.kernel.elapsedMs
  }

  /** Called for each value that is written to a store with keys. The value must not change afterwards. */
  noteStored(key: unknown, value: unknown): void {
    if (this.storedSecrets !== undefined && typeof key === 'string' && isSecretName(key)) this.storedSecrets.push(value)
  }

  /** Throws unless this process is handling an event. */
  guard(): void {
    if (this.isInspected) {
      this.refusedCalls++
      throw new Error('A check cannot use the network or the disk.')
    }
    if (running === this.program) return
    const owner = this.program.hasEnded ? `an earlier process of ${this.id}` : this.id
    throw fatal(
      'ERR_PETREL_SHARED',
      `Another node has called code of ${owner}, so they share a variable. ${ISOLATION_ADVICE}`,
    )
  }

  /** The node with this host name. An unknown name fails the run, because the system would only seem to be offline. */
  resolve(name: string): NodeId {
    const node = this.addresses.find(String(name))
    if (node === undefined) throw unknownHost(name, this.program)
    return node
  }
}

export function unknownHost(name: string, program: Program): Error {
  const hosts = program.ctx.kernel.hosts().join(', ')
  return fatal(
    'ERR_PETREL_UNKNOWN_HOST',
    `There is no node "${name}". Use one of ${hosts}, or add a role with that name.`,
  )
}

/** Creates an error that fails the running node even if a library catches it. */
export function fatal(code: string, message: string): Error {
  const error = codedError(code, message)
  running?.unsupported(error)
  return error
}
