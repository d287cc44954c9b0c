/** Which version of its code each node has installed, and which it runs. */
import { COMPLETED_UPGRADE } from '../faults/effects.ts'
import type { RestartPolicy, SimulatedNode } from '../node/node.ts'

interface VersionHost {
  readonly nodes: readonly SimulatedNode[]
  count(effect: string): void
}

export class Versions {
  private readonly host: VersionHost
  private hasCompleted = false

  constructor(host: VersionHost) {
    this.host = host
  }

  /** Installs the code that a fault names. The next process runs it, whichever fault or supervisor starts that. */
  install(node: SimulatedNode, { upgrade, rollback }: RestartPolicy): void {
    if (upgrade === true && node.spec.upgraded !== undefined) node.hasUpgradeInstalled = true
    else if (rollback === true) node.hasUpgradeInstalled = false
  }

  /** Switches a node that is about to start to its installed code. */
  start(node: SimulatedNode): void {
    if (node.spec.upgraded === undefined) return
    if (node.incarnation === 0 && this.hasCompleted && this.areOthersUpgraded(node)) {
      // Nobody adds a server with the old version to a cluster that has left it behind.
      node.upgraded = node.hasUpgradeInstalled = true
    }
    if (node.upgraded === node.hasUpgradeInstalled) return
    node.upgraded = node.hasUpgradeInstalled
    this.host.count(node.upgraded ? 'upgrade' : 'rollback')
    if (this.hasCompleted || !node.upgraded || !this.areOthersUpgraded(node)) return
    this.hasCompleted = true
    this.host.count(COMPLETED_UPGRADE)
  }

  /** A server that is permanently lost holds up no upgrade. */
  private areOthersUpgraded(node: SimulatedNode): boolean {
    const others = this.host.nodes.filter((other) => other !== node && other.spec.upgraded !== undefined)
    return others.every(({ upgraded, lost, ended }) => upgraded || lost || ended)
  }
}
