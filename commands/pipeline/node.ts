import type { Address } from '../../sim/machine/machine.ts'
import { endWithoutReaders } from '../../runner/terminal/output.ts'
import { pipelineNode } from '../../systems/pipeline/node.ts'
import { defaultDirectory, layoutOf } from '../../systems/cluster/layout.ts'
import { jsonLog } from '../../runtime/log/json-log.ts'
import type { PipelineEntry } from '../../systems/pipeline/pipeline-system.ts'
import { exitCodeAfter, runNode } from '../cluster/run-node.ts'
import { type BrokerFlags, brokerUrl } from './broker-url.ts'
import { readDeployment } from '../../systems/pipeline/deployment.ts'

export interface PipelineNodeOptions extends BrokerFlags {
  readonly directory?: string
  readonly metrics?: Address
}

/** Runs one node of a data pipeline in this process until it is stopped. */
export async function pipelineNodeCommand(
  entry: PipelineEntry,
  id: string,
  { directory, metrics, ...flags }: PipelineNodeOptions,
): Promise<number> {
  const layout = layoutOf(directory ?? defaultDirectory(entry.name))
  const system = await entry.load(readDeployment(layout, entry.name)?.settings)
  const options = await pipelineNode(system, layout, id, brokerUrl(flags))
  const log = await jsonLog(id)
  const onNote: typeof options.onNote = (event, detail) => log.info({ note: event, detail }, event)
  const end = await runNode({ ...options, log, onNote }, metrics)
  endWithoutReaders()
  return exitCodeAfter(id, end)
}
