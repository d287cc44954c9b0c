/** `add`, `remove` and `replace` for a ring in containers. They run on the host, which has the Compose file. */
import type { Address } from '../../sim/machine/machine.ts'
import { attempt } from '../cluster/attempt.ts'
import type { Layout } from '../cluster/layout.ts'
import { RingOperator, type RingOperatorOptions } from './ring-operator.ts'
import type { OpenSystem } from './system.ts'
import type { Shown } from '../cluster/system/shown.ts'
import { readGrafanaAddress, readPublishedNodes } from '../compose/existing-project.ts'
import { composeCommandOf } from '../compose/published.ts'
import { throughPublishedPorts } from './ring-target.ts'
import { changeMembers, type NewMember, planMember } from './compose-members.ts'
import { startCommandOf } from '../compose/next-steps.ts'

/** Has the requests of a `RingOperator`, but leaves starting and stopping the nodes to Compose. */
export class ContainerOperator {
  private readonly options: RingOperatorOptions
  private readonly layout: Layout
  private readonly system: OpenSystem

  constructor(options: RingOperatorOptions & Required<Pick<RingOperatorOptions, 'fetch'>>) {
    this.layout = options.layout
    this.system = options.system
    const fetch = throughPublishedPorts(this.layout, this.system, options.fetch)
    this.options = { ...options, fetch, startCommand: startCommandOf(this.layout) }
  }

  status(): Promise<Shown> {
    return new RingOperator(this.options).status()
  }

  add(name?: string, address?: Address): Promise<Shown> {
    return attempt(async () => {
      const added = await planMember(this.layout, name, address)
      changeMembers(this.layout, this.system, { added })
      return this.done(`${added.node} joins when its container starts`, added.node)
    })
  }

  async remove(name: string): Promise<Shown> {
    const shown = await this.removeAndAdd(name)
    return shown.outcome === 'yes' ? this.done(`${name} is no longer a member`, name) : shown
  }

  /** The old node goes first, because the `up` that starts the new one would also start the old one. */
  replace(name: string, address?: Address): Promise<Shown> {
    return attempt(async () => {
      const added = await planMember(this.layout, undefined, address)
      const shown = await this.removeAndAdd(name, added)
      const message = `${name} is no longer a member, and ${added.node} joins when its container starts`
      return shown.outcome === 'yes' ? this.done(message, added.node) : shown
    })
  }

  private removeAndAdd(name: string, added?: NewMember): Promise<Shown> {
    const { layout, system } = this
    const forget: RingOperatorOptions['forget'] = (file) =>
      changeMembers(layout, system, { removed: file?.node, added })
    return new RingOperator({ ...this.options, forget }).remove(name)
  }

  private done(message: string, server: string): Shown {
    const { layout } = this
    const servers = Object.keys(readPublishedNodes(layout))
    const isMonitored = readGrafanaAddress(layout) !== undefined
    const compose = composeCommandOf(layout)
    const next = [`${compose} up --wait`, ...(isMonitored ? [`${compose} restart prometheus`] : [])]
    const text = [`${message}: ${servers.join(', ')}\nNext:`, ...next].join('\n  ')
    return { outcome: 'yes', text, document: { server, servers, next } }
  }
}
