import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Address, PlainData } from '../../sim/machine/machine.ts'
import type { HostOptions } from '../../runtime/host/host-machine.ts'
import { protectRecording, recordTo } from '../../runtime/recording/record-to.ts'
import type { Log } from '../../runtime/log/log.ts'
import type { CertificateFiles } from '../../runtime/tls/node-certificates.ts'
import type { DeployedSystem, NodeRole } from './system/system.ts'
import { isIoError } from '../../runtime/disk/io-error.ts'

/** Server options that do not come from the configuration file. */
export interface ServerWishes {
  /** The id of a planted bug. */
  readonly bug?: string | undefined
  /** The folder to write a recording to. */
  readonly record?: string | undefined
  /** A folder to watch, for systems that store files. */
  readonly folder?: string | undefined
  readonly role?: NodeRole | undefined
  /** A TLS certificate to present to clients instead of the cluster's own. */
  readonly certificate?: CertificateFiles | undefined
  /** An additional listen address, for clients only. */
  readonly clientListen?: Address | undefined
  /** The host names that HTTP requests may use, besides loopback and the node's own. */
  readonly allowedHosts?: readonly string[] | undefined
  /** Allows listening beyond loopback without TLS. */
  readonly insecure?: boolean | undefined
  /** The log for the services that run beside the machine. */
  readonly log?: Log | undefined
  /** Receives an error message if recording fails. */
  readonly onProblem?: ((sentence: string) => void) | undefined
}

/** Returns the `tap` option that records the server, if `record` is set. */
export function tapFor(
  { name }: DeployedSystem,
  configuration: object,
  { record, onProblem }: ServerWishes,
): Pick<HostOptions, 'tap'> {
  if (record === undefined) return {}
  const recorded = { system: name, configuration: configuration as unknown as PlainData, onProblem }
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
