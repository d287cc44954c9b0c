import { type AnyMachine, type Context, type Millis, type NodeId, type Tagged } from '../../../sim/machine/machine.ts'
import type { ProcessStatus } from '../../supervisor/messages.ts'
import type { TrialMessage, Trouble } from './messages.ts'

/** What started the process: the host itself, an operator, or the named monitor. */
export type StartedBy = 'itself' | 'operator' | NodeId

export interface ComputerState {
  /** The host's own process, or undefined if it is not running. */
  process: { readonly state: unknown; readonly startedBy: StartedBy; hangs: boolean } | undefined
  /** The number of process starts since the host booted. */
  starts: number
  isBroken: boolean
  /** Other hosts' processes that were wrongly started here. */
  readonly guests: Set<NodeId>
}

export interface ComputerOptions {
  readonly machine: () => AnyMachine
  /**
   * The host starts the process itself after it has been down for this long. Monitors need this, because if they all
   * crash, none is left to restart them.
   */
  readonly startsAfterMs?: Millis
  /** A planted bug: a separate thread answers pings while the process hangs. */
  readonly answersWhileHanging?: boolean
}

type ComputerTimer = 'computer/start' | 'computer/end'
type ComputerContext = Context<TrialMessage, ComputerTimer>

const HAS_STARTED = 'computer/has started'
const IS_BROKEN = 'computer/is broken'
/** How long a broken process runs before it crashes. */
const BROKEN_AFTER_MS = 40

/**
 * Simulates a host with one process and a supervisor that starts and stops it on request. After a crash, the host
 * reboots but the process stays down.
 */
export function computer(options: ComputerOptions): AnyMachine {
  const machine = options.machine()

  const startProcess = (state: ComputerState, ctx: ComputerContext, startedBy: StartedBy): void => {
    if (state.process !== undefined) return
    state.starts++
    state.process = { state: machine.start(ctx), startedBy, hangs: false }
    ctx.note('process started', { by: startedBy })
    ctx.cancelTimer('computer/start')
    if (state.isBroken) ctx.setTimer('computer/end', BROKEN_AFTER_MS)
  }

  /** Stops the process. Its timers are ignored while it is down, and it sets them again when it restarts. */
  const endProcess = (state: ComputerState, ctx: ComputerContext): void => {
    if (state.process === undefined) return
    state.process = undefined
    ctx.note('process ended')
    ctx.cancelTimer('computer/end')
    awaitStart(ctx)
  }

  const awaitStart = (ctx: ComputerContext): void => {
    if (options.startsAfterMs !== undefined) ctx.setTimer('computer/start', options.startsAfterMs)
  }

  const injectFault = (state: ComputerState, ctx: ComputerContext, trouble: Trouble): void => {
    if (trouble === 'hang') {
      if (state.process !== undefined) state.process.hangs = true
      return
    }
    const isBroken = trouble === 'break'
    if (isBroken !== state.isBroken) {
      state.isBroken = isBroken
      if (isBroken) ctx.disk.append(IS_BROKEN, Uint8Array.of(1))
      else ctx.disk.remove(IS_BROKEN)
      ctx.disk.sync()
    }
    if (isBroken) ctx.setTimer('computer/end', BROKEN_AFTER_MS)
    else {
      ctx.cancelTimer('computer/end')
      startProcess(state, ctx, 'operator')
    }
  }

  const isResponsive = ({ process }: ComputerState, message?: Tagged): boolean =>
    process?.hangs === false ||
    (process !== undefined && options.answersWhileHanging === true && message?.type === 'health/Ping')

  return {
    start: (ctx: ComputerContext): ComputerState => {
      const state: ComputerState = {
        process: undefined,
        starts: 0,
        isBroken: ctx.disk.read(IS_BROKEN) !== undefined,
        guests: new Set(),
      }
      if (ctx.disk.read(HAS_STARTED) === undefined) {
        ctx.disk.append(HAS_STARTED, Uint8Array.of(1))
        ctx.disk.sync()
        startProcess(state, ctx, 'itself')
      } else awaitStart(ctx)
      return state
    },
    onMessage: (state: ComputerState, ctx: ComputerContext, from: NodeId, message: TrialMessage) => {
      switch (message.type) {
        case 'StartProcess':
          // A host starts any process that it is asked to. The caller must make sure that it is not running elsewhere.
          if (message.name === ctx.self) startProcess(state, ctx, from)
          else state.guests.add(message.name)
          answer(state, ctx, from, message.name, 'running')
          break
        case 'StartAlone':
          startProcess(state, ctx, 'itself')
          break
        case 'StopProcess':
          if (message.name === ctx.self) endProcess(state, ctx)
          answer(state, ctx, from, message.name, 'stopped')
          break
        case 'Befall':
          injectFault(state, ctx, message.trouble)
          ctx.send(from, { type: 'Befallen', id: message.id })
          break
        default:
          if (isResponsive(state, message)) machine.onMessage(state.process!.state, ctx, from, message)
      }
    },
    onTimer: (state: ComputerState, ctx: ComputerContext, timer: unknown) => {
      if (timer === 'computer/start') ctx.send(ctx.self, { type: 'StartAlone' })
      else if (timer === 'computer/end') endProcess(state, ctx)
      else if (isResponsive(state)) machine.onTimer?.(state.process!.state, ctx, timer)
    },
    onPeer: (state: ComputerState, ctx: ComputerContext, peer: NodeId, status: 'up' | 'down') => {
      if (isResponsive(state)) machine.onPeer?.(state.process!.state, ctx, peer, status)
    },
  }
}

function answer(
  { starts }: ComputerState,
  ctx: ComputerContext,
  to: NodeId,
  name: NodeId,
  status: ProcessStatus,
): void {
  ctx.send(to, { type: 'ProcessChanged', name, status, starts, reason: null })
}
