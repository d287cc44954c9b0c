import type { ProcessChanged, ProcessStatus, SupervisorMessage } from '../../nodes/supervisor/messages.ts'
import type { Tagged } from '../../sim/machine/machine.ts'
import type { PeerService } from '../host/services.ts'
import type { Log } from '../log/log.ts'
import { changeContainer, labelledContainers } from './containers.ts'

/** The label of a node's container. It includes the project, because several clusters can share an engine. */
export function nodeLabel(project: string, node: string): string {
  return `petrel.node=${project}/${node}`
}

export interface ContainerPeerOptions {
  readonly project: string
  readonly nodes: readonly string[]
  readonly log: Log
  /** The container engine's executable. */
  readonly docker?: string
}

/**
 * Lets a machine stop and start the containers of one project's nodes. Unlike a `Supervisor`, it does not own them: it
 * restarts nothing unasked, and leaves them running when it ends.
 */
export class ContainerPeer implements PeerService {
  private readonly options: ContainerPeerOptions
  private readonly starts = new Map<string, number>()
  private readonly changing = new Set<string>()
  private deliver: ((message: Tagged) => boolean) | undefined

  constructor(options: ContainerPeerOptions) {
    this.options = options
  }

  async start(deliver: (message: Tagged) => boolean): Promise<void> {
    this.deliver = deliver
  }

  receive(message: Tagged): void {
    const { type, name } = message as SupervisorMessage
    if (type !== 'StartProcess' && type !== 'StopProcess') return
    // Monitors repeat their requests. A repeated stop that waited its turn would hit the revived container.
    if (this.changing.has(name)) return
    this.changing.add(name)
    this.change(type === 'StartProcess' ? 'start' : 'stop', name).then(
      (status) => this.finish(name, status, null),
      (error: Error) => {
        this.options.log.error({ container: name }, error.message)
        this.finish(name, 'unknown', error.message)
      },
    )
  }

  async whyNotReady(): Promise<string | undefined> {
    try {
      await this.findContainer(this.options.nodes[0]!)
      return undefined
    } catch (error) {
      return (error as Error).message
    }
  }

  async stop(): Promise<void> {
    this.deliver = undefined
  }

  private async change(action: 'start' | 'stop', node: string): Promise<ProcessStatus> {
    await changeContainer(action, await this.findContainer(node), this.options.docker)
    if (action === 'stop') return 'stopped'
    this.starts.set(node, (this.starts.get(node) ?? 0) + 1)
    return 'running'
  }

  private async findContainer(node: string): Promise<string> {
    const { project, nodes, docker } = this.options
    if (!nodes.includes(node)) throw new Error(`${node} is not a node of ${project}`)
    const label = nodeLabel(project, node)
    const found = await labelledContainers(label, docker)
    if (found.length !== 1) throw new Error(`expected one container with the label ${label}, found ${found.length}`)
    return found[0]!.name
  }

  private finish(name: string, status: ProcessStatus, reason: string | null): void {
    this.changing.delete(name)
    const message: ProcessChanged = { type: 'ProcessChanged', name, status, starts: this.starts.get(name) ?? 0, reason }
    this.deliver?.(message)
  }
}
