import { z } from 'zod'
import type { Protocol, Schema } from '../../sim/machine/protocol.ts'

/**
 * The messages between a machine and the process supervisor. The supervisor is an in-process service in production and
 * a machine in simulation.
 */
export type SupervisorMessage = StartProcess | StopProcess | ProcessChanged

/** Starts the named process and keeps it running. */
export interface StartProcess {
  readonly type: 'StartProcess'
  readonly name: string
}

export interface StopProcess {
  readonly type: 'StopProcess'
  readonly name: string
}

export const PROCESS_STATUSES = ['running', 'restarting', 'stopped', 'given up', 'unknown'] as const

/**
 * A supervised process's status. `restarting`: it exited and will be started again. `given up`: it exited too often.
 * `unknown`: no process has this name.
 */
export type ProcessStatus = (typeof PROCESS_STATUSES)[number]

export interface ProcessChanged {
  readonly type: 'ProcessChanged'
  readonly name: string
  readonly status: ProcessStatus
  /** How many times the process has been started. */
  readonly starts: number
  /** Why the process ended, such as `exit code 1` or `signal SIGKILL`. */
  readonly reason: string | null
}

const name = z.string().min(1).max(128)

/**
 * Include this in the protocol of a machine that uses a supervisor. The messages stay in the process unless the
 * supervisor is a separate node.
 */
export const supervisorProtocol: Protocol<SupervisorMessage> = {
  StartProcess: {
    transport: 'stream',
    schema: z.strictObject({ type: z.literal('StartProcess'), name }) satisfies Schema<StartProcess>,
  },
  StopProcess: {
    transport: 'stream',
    schema: z.strictObject({ type: z.literal('StopProcess'), name }) satisfies Schema<StopProcess>,
  },
  ProcessChanged: {
    transport: 'stream',
    schema: z.strictObject({
      type: z.literal('ProcessChanged'),
      name,
      status: z.enum(PROCESS_STATUSES),
      starts: z.int().nonnegative(),
      reason: z.string().nullable(),
    }) satisfies Schema<ProcessChanged>,
  },
}
