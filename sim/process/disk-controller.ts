import { DiskError } from '../machine/machine.ts'
import type { DiskHost, DiskUse } from '../node/disk.ts'
import { diskUseFails } from '../node/luck.ts'
import { OutputKind, type SimulatedNode } from '../node/node.ts'
import type { Write } from '../node/write.ts'

interface ControllerHost {
  readonly handlers: { readonly handling: SimulatedNode | undefined }
  readonly director: object | undefined
  emit(node: SimulatedNode, kind: number, body?: unknown): void
  count(effect: string): void
}

/** Connects a disk to its node: injects disk errors, and orders writes with the node's other output. */
export class DiskController implements DiskHost {
  private readonly host: ControllerHost
  private readonly owner: SimulatedNode

  constructor(host: ControllerHost, node: SimulatedNode) {
    this.host = host
    this.owner = node
  }

  /** The node that is currently using the disk, which several may share. */
  private get node(): SimulatedNode {
    const { handling } = this.host.handlers
    return handling?.disk === this.owner.disk ? handling : this.owner
  }

  gate(operation: DiskUse, path: string): void {
    const { node } = this
    if (operation === 'grow' && node.diskFull) {
      this.host.count('disk-full')
      throw new DiskError('ENOSPC', path)
    }
    // The regression token of a script test must keep failing the same operations.
    if (operation === 'look up' && this.host.director !== undefined) return
    if (!diskUseFails(node, operation)) return
    this.host.count('disk-error')
    throw new DiskError('EIO', path)
  }

  wrote(write: Write): void {
    this.host.emit(this.node, OutputKind.write, write)
  }

  synced(): void {
    this.host.emit(this.node, OutputKind.sync)
  }

  misdirected(): void {
    this.node.diskHarmed = true
    this.host.count('misdirected-write')
  }
}
