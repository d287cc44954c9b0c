import type { Address } from '../../sim/machine/machine.ts'
import { UnavailableError } from '../../runner/terminal/unavailable-error.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { warn } from '../../runner/terminal/output.ts'
import { isIoError } from '../../runtime/disk/io-error.ts'
import { DataDirectoryInUse } from '../../runtime/host/data/data-lock.ts'
import { hostMachine, type HostedMachine, type HostOptions } from '../../runtime/host/host-machine.ts'
import type { PeerServices } from '../../runtime/host/services.ts'
import type { HostEnd } from '../../runtime/host/incarnation/host.ts'
import { heedSignals } from '../../runtime/host/signals.ts'
import { serveStatus, type StatusServer } from '../../runtime/host/status-server.ts'
import { formatAddress } from '../../runtime/net/addresses/address-text.ts'
import { ListenError } from '../../runtime/net/addresses/listen-error.ts'
import { endWithSupervisor } from '../../runtime/supervisor/parent-watchdog.ts'
import { userFrame } from '../../sim/process/user-frame.ts'

/** Runs a node in this process until it is stopped or exits. */
export async function runNode(
  options: HostOptions,
  metrics?: Address,
  allowedHosts: readonly string[] = [],
): Promise<HostEnd> {
  const signals = heedSignals()
  const node = await starting(options, hostMachine(options))
  endWithSupervisor(() => void node.stop())
  if (metrics !== undefined) {
    const names = [...(options.listen ?? []).map(({ host }) => host), ...allowedHosts]
    const { address } = await serveFigures(node, metrics, options.services, names)
    options.log?.info({ serving: formatAddress(address) }, 'serves /healthz and /metrics')
  }
  return signals.stop(node)
}

/**
 * Runs a command that serves, and ends an I/O error with the exit code after which a supervisor starts it again.
 * Other commands give 69 for such an error, which rules out a restart.
 */
export async function restartingAfterIoError(command: Promise<number>): Promise<number> {
  try {
    return await command
  } catch (error) {
    if (!isIoError(error)) throw error
    warn(`The process could not use its disk, and can be started again: ${error.message}`)
    return ExitCode.internal
  }
}

/** The exit code of a node process. Throws an UnavailableError if the node cannot run. */
export function exitCodeAfter(self: string, { how, reason, error }: HostEnd): number {
  if (error instanceof DataDirectoryInUse) throw new UnavailableError(`${self} stopped: ${reason}.`)
  if (how === 'exit') throw new UnavailableError(`${self} cannot run: ${reason}.`)
  const position = userFrame(error)
  if (how === 'failed') warn(`${self} failed: ${reason}${position === undefined ? '' : ` (at ${position})`}`)
  return how === 'failed' ? ExitCode.internal : ExitCode.pass
}

/** Awaits a step of a node's start, and explains an address or directory that is in use. */
export async function starting<Result>(options: HostOptions, step: Promise<Result>): Promise<Result> {
  try {
    return await step
  } catch (error) {
    if (error instanceof DataDirectoryInUse) throw new UnavailableError(error.message)
    const places = error instanceof ListenError ? [error.address] : (options.listen ?? [])
    throw addressTaken(error, `${options.self} can't listen at ${places.map(formatAddress).join(', ')}`)
  }
}

async function serveFigures(
  node: HostedMachine,
  address: Address,
  services: PeerServices | undefined,
  names: readonly string[],
): Promise<StatusServer> {
  try {
    return await serveStatus(node, address, services, names)
  } catch (error) {
    await node.stop()
    throw addressTaken(error, `${node.self} can't serve metrics at ${formatAddress(address)}`)
  }
}

/** Converts common listen errors to helpful messages and returns other errors unchanged. */
export function addressTaken(error: unknown, what: string): unknown {
  const { code } = error as NodeJS.ErrnoException
  if (code === 'EADDRINUSE')
    return new UnavailableError(
      `${what}: the address is in use (EADDRINUSE). Stop the other process, or use another port.`,
    )
  if (code === 'EADDRNOTAVAIL') return new UnavailableError(`${what}: this host has no such address (EADDRNOTAVAIL).`)
  if (code === 'EACCES') return new UnavailableError(`${what}: permission denied (EACCES). Use port 1024 or higher.`)
  return error
}
