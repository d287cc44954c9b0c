import { postgresDecoder } from '../../../sim/protocols/postgres.ts'
import type { StepReader, StepRequest } from '../../../sim/protocols/steps.ts'
import { sqlSteps } from '../engine/sql-steps.ts'

const READY_FOR_QUERY = Buffer.from('Z\0\0\0\x05')
const NOTIFICATION = 'A'.charCodeAt(0)

function routine(key: string): StepRequest {
  return { label: key, key, effect: 'routine', tables: [] }
}

export function postgresSteps(): StepReader {
  const decoder = postgresDecoder()
  const stepOf = sqlSteps()
  /** The unanswered requests, in batches that each get one ReadyForQuery. The last batch is still being sent. */
  const batches: StepRequest[][] = [[]]
  return {
    request: (bytes) =>
      decoder.push('client', bytes).map(({ type, sql = '' }) => {
        const isHandshake = type === 'p' || type.length > 1
        const step =
          type === 'Q' || type === 'E' ? stepOf(sql) : routine(isHandshake ? 'handshake' : 'protocol message')
        if (type !== 'p') batches.at(-1)!.push(step)
        if (type === 'Q' || type === 'S' || type === 'startup') batches.push([])
        return step
      }),
    response: (bytes) => {
      // Search the bytes for ReadyForQuery instead of decoding every row. A false match can only misname a step.
      const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
      let ends = 0
      for (let at = buffer.indexOf(READY_FOR_QUERY); at >= 0; at = buffer.indexOf(READY_FOR_QUERY, at + 1)) ends++
      if (ends === 0 && bytes[0] === NOTIFICATION)
        return [{ request: { label: 'NOTIFY', key: 'NOTIFY', effect: 'commit', tables: [] } }]
      const answered = ends === 0 ? batches[0]! : batches.splice(0, Math.min(ends, batches.length - 1)).flat()
      return answered.map((request) => ({ request }))
    },
  }
}
