import { fileURLToPath } from 'node:url'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import { Supervisor, type ProcessChange } from '../../runtime/supervisor/supervisor.ts'
import { type LogLine, readLogLine } from './log-line.ts'
import type { Layout } from './layout.ts'

export interface ClusterOptions {
  readonly layout: Layout
  /** The name that `petrel node` is given. */
  readonly system: string
  /** Whether a server that exits with code 0 stays down. */
  readonly isCleanExitFinal: boolean
  readonly servers: readonly NodeId[]
  /** Whether to restart a server that exits. */
  readonly restarts: boolean
  /** Extra command-line arguments for a server. */
  readonly more?: (server: NodeId) => readonly string[]
  /** Extra environment variables, for secrets that must not appear on a command line. */
  readonly environment?: (server: NodeId) => Readonly<Record<string, string>>
  readonly backoffMs?: readonly [first: Millis, longest: Millis]
  readonly onChange?: (change: ProcessChange) => void
  /** Receives each line of a server's output. */
  readonly onLog?: (server: NodeId, line: LogLine) => void
}

const COMMAND = fileURLToPath(new URL('../../cli.js', import.meta.url))
const RESTART_LIMIT = { restarts: 20, withinMs: 60_000 }

/** Whether a restart cannot fix what ended a server, such as an invalid configuration, a port in use or a corrupt journal. */
export function isPermanentFailure({ exit }: ProcessChange): boolean {
  return exit?.code === ExitCode.usage || exit?.code === ExitCode.unavailable
}

/**
 * Runs each server as a `petrel node` child process. The children exit when this process does, even if it is killed.
 */
export class ProcessCluster {
  readonly supervisor: Supervisor
  private readonly options: ClusterOptions
  private readonly final = new Set<NodeId>()

  constructor(options: ClusterOptions) {
    this.options = options
    this.supervisor = new Supervisor({
      backoffMs: options.backoffMs ?? [200, 5_000],
      most: options.restarts ? RESTART_LIMIT : { restarts: 0, withinMs: 1 },
      onChange: (change) => this.changed(change),
    })
  }

  start(): void {
    for (const server of this.options.servers) this.startServer(server)
  }

  /** Stops a server without restarting it. */
  stopServer(server: NodeId): Promise<void> {
    return this.supervisor.stop(server)
  }

  startServer(server: NodeId): void {
    const { environment, layout, more, onLog, system } = this.options
    const words = ['node', system, server, '--directory', layout.directory, ...(more?.(server) ?? [])]
    this.supervisor.start({
      name: server,
      command: process.execPath,
      args: [COMMAND, ...words],
      ...(environment && { environment: environment(server) }),
      onLine: (line) => onLog?.(server, readLogLine(line)),
    })
  }

  /** Stops all servers. Resolves once they have exited. */
  close(): Promise<void> {
    return this.supervisor.close()
  }

  /** Whether the server exited in a way that rules out a restart. */
  isFinal(server: NodeId): boolean {
    return this.final.has(server)
  }

  private isPermanentExit(change: ProcessChange): boolean {
    return isPermanentFailure(change) || (this.options.isCleanExitFinal && change.exit?.code === 0)
  }

  private changed(change: ProcessChange): void {
    if (change.status === 'restarting' && this.isPermanentExit(change)) {
      this.final.add(change.name)
      void this.supervisor.stop(change.name)
      this.options.onChange?.({ ...change, status: 'given up' })
    } else this.options.onChange?.(change)
  }
}
