import { z } from 'zod'
import type { NodeId } from '../../../sim/machine/machine.ts'
import { protocol, type Protocol, type Schema } from '../../../sim/machine/protocol.ts'
import { monitorProtocol } from '../messages/protocol.ts'
import type { MonitorMessage } from '../messages/messages.ts'

export const TROUBLES = ['hang', 'break', 'mend'] as const

/**
 * A process fault on a healthy host. `hang`: stop handling events. `break`: crash soon after every start. `mend`: an
 * operator fixes and starts the process.
 */
export type Trouble = (typeof TROUBLES)[number]

/** An operation of the workload. */
export interface TroubleInput {
  readonly action: Trouble
  readonly node: NodeId
}

interface Befall {
  readonly type: 'Befall'
  readonly id: number
  readonly trouble: Trouble
}

interface Befallen {
  readonly type: 'Befallen'
  readonly id: number
}

/** Sent to self to start a process that no monitor restarted. It arrives after the old process's pending output. */
interface StartAlone {
  readonly type: 'StartAlone'
}

export type TroubleMessage = Befall | Befallen | StartAlone

export type TrialMessage = MonitorMessage | TroubleMessage

const id = z.int().nonnegative()

const troubleProtocol: Protocol<TroubleMessage> = protocol<TroubleMessage>({
  Befall: {
    transport: 'datagram',
    schema: z.strictObject({ type: z.literal('Befall'), id, trouble: z.enum(TROUBLES) }) satisfies Schema<Befall>,
    identity: (message) => message.id,
    open: true,
  },
  StartAlone: { transport: 'local' },
  Befallen: {
    transport: 'datagram',
    schema: z.strictObject({ type: z.literal('Befallen'), id }) satisfies Schema<Befallen>,
    identity: (message) => message.id,
  },
})

export const trialProtocol: Protocol<TrialMessage> = { ...monitorProtocol, ...troubleProtocol }
