/** Runs the workload of a system without routes. Each operation is one `petrel client`, which runs the scenario's client. */
import type { PlannedOperation } from '../../../explore/scenario/scenario.ts'
import type { NodeId, PlainData } from '../../../sim/machine/machine.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { type Actor, describeCommand, failureOfCommand, printedDocument, type Result } from '../site/actor.ts'

export function deskOf(client: NodeId): NodeId {
  return `desk-${client}`
}

/** @param recordedInputOf gives the input that the command's client will send */
export async function runCommandClient(
  actor: Actor,
  cluster: Cluster,
  operations: readonly PlannedOperation[],
  recordedInputOf: (operation: PlannedOperation) => PlainData,
): Promise<void> {
  const { self, history } = actor.program.ctx
  for (const operation of operations) {
    await actor.sleepUntil(operation.atMs)
    history.invoke(operation.id, recordedInputOf(operation))
    const words = cluster.words('client', [JSON.stringify(operation.input), '--name', self, '--json'])
    const command = await actor.command(deskOf(self), words)
    const answer: Result =
      command.exitCode === 0
        ? { outcome: 'ok', output: printedDocument<{ output: PlainData }>(command)?.output }
        : { outcome: 'fail', reason: describeCommand(command) }
    actor.end(operation.id, failureOfCommand(command) ?? answer)
  }
}
