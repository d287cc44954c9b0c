import { protocol, type Protocol } from '../../../sim/machine/protocol.ts'
import { supervisorProtocol } from '../../supervisor/messages.ts'
import { healthProtocol } from '../health/health.ts'
import type { MonitorMessage, Tally, WatchMessage } from './messages.ts'
import { watchSchemas as schemas } from './schemas.ts'

/** Estimated sizes in bytes of a header and a tally. */
const HEADER = 40
const TALLY = 40

const talliesBytes = ({ tallies }: { readonly tallies: readonly Tally[] }): number => HEADER + TALLY * tallies.length

const watchProtocol: Protocol<WatchMessage> = protocol<WatchMessage>({
  Election: { transport: 'stream', schema: schemas.Election, identity: ({ epoch }) => epoch },
  Answer: { transport: 'stream', schema: schemas.Answer, identity: ({ epoch }) => epoch },
  Coordinator: { transport: 'stream', schema: schemas.Coordinator, identity: ({ epoch }) => epoch },
  Heartbeat: {
    transport: 'stream',
    schema: schemas.Heartbeat,
    identity: ({ epoch }) => epoch,
    sizeBytes: talliesBytes,
  },
  Revivals: { transport: 'stream', schema: schemas.Revivals, identity: () => 1, sizeBytes: talliesBytes },
})

/** The messages between monitors, watched nodes and supervisors. */
export const monitorProtocol: Protocol<MonitorMessage> = { ...watchProtocol, ...healthProtocol, ...supervisorProtocol }
