/** Turns the body of a request into bytes. */
import { isAnyArrayBuffer } from 'node:util/types'
import { forms } from '../../../nodejs/host/running.ts'

export interface Body {
  readonly bytes: Uint8Array | undefined
  /** The default of `content-type`. */
  readonly type: string | undefined
}

/** Blobs, forms and streams can be read only with a promise. */
export function readBody(body: unknown): Body | Promise<Body> {
  if (body === undefined || body === null) return { bytes: undefined, type: undefined }
  if (isAnyArrayBuffer(body)) return { bytes: new Uint8Array(body).slice(), type: undefined }
  if (ArrayBuffer.isView(body))
    return { bytes: new Uint8Array(body.buffer, body.byteOffset, body.byteLength).slice(), type: undefined }
  if (body instanceof URLSearchParams)
    return { bytes: Buffer.from(String(body)), type: 'application/x-www-form-urlencoded;charset=UTF-8' }
  if (body instanceof Blob || body instanceof FormData || body instanceof ReadableStream) return readLater(body)
  return { bytes: Buffer.from(String(body)), type: 'text/plain;charset=UTF-8' }
}

/** Calls back at once if it can, so that the request leaves in the page's own call. */
export function whenRead(body: Body | Promise<Body>, then: (body: Body) => void): void | Promise<void> {
  return 'bytes' in body ? then(body) : body.then(then)
}

async function readLater(body: Blob | FormData | ReadableStream): Promise<Body> {
  const response = new forms.classes.Response(body as Blob)
  const type = response.headers.get('content-type') ?? undefined
  return { bytes: new Uint8Array(await response.arrayBuffer()), type }
}
