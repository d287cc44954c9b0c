import { isUtf8 } from 'node:buffer'
import type { Side } from '../../sim/protocols/decoder.ts'
import { grpcStatusOf } from '../../sim/protocols/grpc.ts'
import { headerOf } from '../../sim/protocols/http.ts'
import { Flag, type Frame, FrameType, http2Decoder } from '../../sim/protocols/http2.ts'
import type { ServiceRequest } from './types.ts'

type Request = Omit<ServiceRequest, 'from' | 'to' | 'status'>

/** Returns the requests that these bytes complete. */
export type Http2Requests = (side: Side, bytes: Uint8Array) => readonly (readonly [Request, stream: number])[]

/** Follows one connection, and records in `statuses` how each stream was answered. */
export function http2Requests(statuses: number[]): Http2Requests {
  const decoder = http2Decoder()
  const streams = new Map<number, Frame[]>()
  return (side, bytes) =>
    decoder.push(side, bytes).flatMap((frame) => {
      const { type, flags, stream } = frame
      const status = grpcStatusOf(frame.headers)?.httpStatus ?? Number(headerOf(frame.headers, ':status'))
      if (status >= 200) statuses[stream] = status
      if (side === 'server' || type > FrameType.headers) return []
      const frames = streams.get(stream) ?? []
      streams.set(stream, frames)
      frames.push(frame)
      if ((flags & Flag.endStream) === 0) return []
      const { ':method': method = '', ':path': path = '', ...headers } = Object.fromEntries(frames[0]!.headers)
      const body = Buffer.concat(frames.filter((one) => one.type === FrameType.data).map(({ payload }) => payload))
      // Different binary messages must stay different as text.
      return [[{ method, path, headers, body: body.toString(isUtf8(body) ? 'utf8' : 'latin1') }, stream] as const]
    })
}
