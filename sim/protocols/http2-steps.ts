import { grpcCallOf, grpcStatusOf } from './grpc.ts'
import { headerOf, type HttpHeaders } from './http.ts'
import { httpStep } from './http-steps.ts'
import { FrameType, http2Decoder } from './http2.ts'
import { shortKey, type StepReader, type StepRequest, type StepResponse } from './steps.ts'

const CONTROL: StepRequest = { label: 'an HTTP/2 control frame', key: 'HTTP/2 control', effect: 'routine' }

/** Names HTTP/2 requests and gRPC calls. Every further message of a streaming call is a step too. */
export function http2Steps(): StepReader {
  const decoder = http2Decoder()
  const streams = new Map<
    number,
    { readonly request: StepRequest; readonly isGrpc: boolean; client: number; server: number }
  >()
  const streamed = ({ label, key, effect }: StepRequest): StepRequest => ({
    label: `a message of ${label}`,
    key: `${key} message`,
    effect,
  })
  // A full frame is followed by the rest of its message.
  const endsMessage = ({ length }: Uint8Array): boolean => length > 0 && length < 16_383
  return {
    request: (bytes) =>
      decoder.push('client', bytes).flatMap(({ type, stream, headers, payload }) => {
        if (type > FrameType.headers) return { ...CONTROL }
        const known = streams.get(stream)
        if (type === FrameType.data && known?.isGrpc && endsMessage(payload) && known.client++ > 0)
          return streamed(known.request)
        if (type !== FrameType.headers || known !== undefined) return []
        const request = stepOf(headers)
        streams.set(stream, { request, isGrpc: grpcCallOf(headers) !== undefined, client: 0, server: 0 })
        return request
      }),
    response: (bytes) =>
      decoder.push('server', bytes).flatMap(({ type, stream, headers, payload }): StepResponse[] => {
        const known = streams.get(stream)
        if (known === undefined || type > FrameType.reset) return [{ request: { ...CONTROL } }]
        const { request, isGrpc } = known
        if (type === FrameType.data && isGrpc && endsMessage(payload) && known.server++ > 0)
          return [{ request: streamed(request) }]
        // The outcome of a gRPC call is in its trailers.
        const status = isGrpc ? grpcStatusOf(headers)?.httpStatus : Number(headerOf(headers, ':status'))
        return status !== undefined && status >= 200 ? [{ request, status }] : []
      }),
  }
}

function stepOf(headers: HttpHeaders): StepRequest {
  const label = grpcCallOf(headers)
  if (label === undefined) return httpStep(headerOf(headers, ':method') ?? '', headerOf(headers, ':path') ?? '')
  return { label, key: shortKey(label), effect: label.startsWith('gRPC grpc.') ? 'routine' : 'commit' }
}
