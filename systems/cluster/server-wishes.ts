import { UsageError } from '../../sim/validation/usage-error.ts'
import type { PlainData } from '../../sim/machine/machine.ts'
import type { HostOptions } from '../../runtime/host/host-machine.ts'
import { protectRecording, recordTo } from '../../runtime/recording/record-to.ts'
import type { DeployedSystem } from './system/system.ts'
import { isIoError } from '../../runtime/disk/io-error.ts'
import type { ServerWishes } from './system/options.ts'

/** Returns the `tap` option that records the server, if `record` is set. */
export function tapFor(
  { name, source }: DeployedSystem,
  configuration: object,
  { record, onProblem }: ServerWishes,
): Pick<HostOptions, 'tap'> {
  if (record === undefined) return {}
  const recorded = {
    system: name,
    configuration: configuration as unknown as PlainData,
    onProblem,
    ...(source && { codeFile: source.file }),
  }
  return { tap: recordTo(folderFor(record), recorded) }
}

/** Creates the folder up front, so that a bad path fails at startup rather than later in the log. */
export function folderFor(record: string): string {
  try {
    protectRecording(record)
  } catch (error) {
    if (isIoError(error)) throw error
    throw new UsageError('no-recording', `--record ${record}: cannot create the folder (${(error as Error).message}).`)
  }
  return record
}
