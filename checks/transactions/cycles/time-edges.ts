import { PASS, PROCESS, REALTIME } from '../graph/graph.ts'
import type { GraphBuilder } from '../graph/graph.ts'
import type { TransactionTable } from '../history/table.ts'

/**
 * Adds process-order and real-time edges. Only `ok` transactions precede others, since one with an unknown outcome may
 * take effect at any time. Joints keep this to about five edges per transaction: consecutive returns lead into one
 * joint, which leads to the following invocations and to the next joint.
 */
export function addTimeEdges(builder: GraphBuilder, table: TransactionTable): void {
  const lastOfProcess = new Int32Array(table.operations.length).fill(-1)
  const returned: number[] = []
  let joint = -1
  for (const end of table.ends) {
    const transaction = end >> 1
    if (table.committed[transaction] === 0) continue
    if (end % 2 === 1) {
      returned.push(transaction)
      continue
    }
    if (returned.length > 0) {
      const next = builder.joint()
      for (const earlier of returned) builder.edge(earlier, next, REALTIME)
      if (joint >= 0) builder.edge(joint, next, PASS)
      joint = next
      returned.length = 0
    }
    if (joint >= 0) builder.edge(joint, transaction, PASS)
    const process = table.processOf[transaction]!
    const previous = lastOfProcess[process]!
    if (previous >= 0) builder.edge(previous, transaction, PROCESS)
    if (table.isOk[transaction] === 1) lastOfProcess[process] = transaction
  }
}
