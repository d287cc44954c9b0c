import { unescape } from 'node:querystring'
import { textOf } from '../../../sim/protocols/decoder.ts'
import { headerOf, type HttpHeaders } from '../../../sim/protocols/http.ts'
import type { AwsCall } from '../../script/aws-calls.ts'
import type { StoredRow } from '../../../stores/contract/service-provider.ts'
import { type AwsRequest, bodyValue, type Contents } from './contents.ts'
import { concatBytes } from '../../../sim/encoding/bytes.ts'

interface StoredObject {
  readonly bucket: string
  readonly key: string
  /** Undefined for the deletion of an object that existed before any call, as far as Petrel can tell. */
  readonly bytes: Uint8Array | undefined
  /** Its content type and metadata. */
  readonly headers: HttpHeaders
  readonly call: AwsCall
}

const KEPT_HEADER = /^(?:content-type$|x-amz-meta-)/
const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" }

/** The texts of all elements with this name, in the flat XML of S3's requests. */
function textsOf(xml: Uint8Array, name: string): readonly string[] {
  const decode = (entity: string, word: string): string =>
    word.startsWith('#') ? String.fromCharCode(Number(`0${word.slice(1)}`)) : (ENTITIES[word] ?? entity)
  const elements = textOf(xml).matchAll(new RegExp(`<${name}>([^<]*)</${name}>`, 'g'))
  return Array.from(elements, ([, text]) => text!.replaceAll(/&(#?\w+);/g, decode))
}

/** The SDK wraps a stream in chunks of its own, each with a signature, and adds a checksum after the last. */
function payloadOf({ headers, body }: AwsCall): Uint8Array {
  if (headerOf(headers, 'x-amz-content-sha256')?.startsWith('STREAMING-') !== true) return body
  const [framed, chunks] = [Buffer.from(body), [] as Uint8Array[]]
  for (let at = 0; ;) {
    const start = framed.indexOf('\r\n', at) + 2
    const size = Number.parseInt(framed.toString('latin1', at, start), 16)
    if (!(size > 0)) return concatBytes(chunks)
    chunks.push(framed.subarray(start, start + size))
    at = start + size + 2
  }
}

/** The current version of each S3 object. The parts of an unfinished upload are not compared. */
export class Buckets implements Contents {
  /** By `bucket/key`. */
  private objects = new Map<string, StoredObject>()
  /** By the object's name, and by the upload's id and the part's number. */
  private readonly uploadHeaders = new Map<string, HttpHeaders>()
  private readonly parts = new Map<string, Uint8Array>()
  private readonly everStored = new Set<string>()
  private readonly countsBlindDeletions: boolean

  /** A fake may stand in for a bucket that has objects from the start, so deleting an unknown one is an effect. */
  constructor(isFake: boolean) {
    this.countsBlindDeletions = isFake
  }

  apply(call: AwsCall): void {
    const { action, headers, body } = call
    if (action.service !== 's3') return
    const [bucket, key] = [action.bucket, unescape(action.key)]
    const name = `${bucket}/${key}`
    const query = new URLSearchParams(call.path.split('?')[1])
    const partName = (number: string | null): string => `${query.get('uploadId')} ${number}`
    const put = (bytes: Uint8Array, given: HttpHeaders): void => {
      const isRefused =
        call.response === undefined && headerOf(headers, 'if-none-match') === '*' && this.objects.has(name)
      if (isRefused) return
      this.objects.set(name, { bucket, key, bytes, headers: given.filter(([one]) => KEPT_HEADER.test(one)), call })
      this.everStored.add(name)
    }
    const sourceName = unescape((headerOf(headers, 'x-amz-copy-source') ?? '').replace(/^\/|\?.*/g, ''))
    const source = this.objects.get(sourceName)
    const copied = (): Uint8Array => source?.bytes ?? Buffer.from(`a copy of ${sourceName}`)
    switch (action.name) {
      case 'PutObject':
        return put(payloadOf(call), headers)
      case 'CopyObject':
        return put(
          copied(),
          headerOf(headers, 'x-amz-metadata-directive') === 'REPLACE' ? headers : (source?.headers ?? []),
        )
      case 'CreateMultipartUpload':
        return void this.uploadHeaders.set(name, headers)
      case 'UploadPart':
        return void this.parts.set(partName(query.get('partNumber')), payloadOf(call))
      case 'UploadPartCopy': {
        const [first = 0, last = Infinity] =
          headerOf(headers, 'x-amz-copy-source-range')?.match(/\d+/g)?.map(Number) ?? []
        return void this.parts.set(partName(query.get('partNumber')), copied().subarray(first, last + 1))
      }
      case 'CompleteMultipartUpload': {
        const parts = textsOf(body, 'PartNumber').flatMap((number) => this.parts.get(partName(number)) ?? [])
        return put(concatBytes(parts), this.uploadHeaders.get(name) ?? [])
      }
      case 'DeleteObject':
        return this.delete(bucket, key, call)
      case 'DeleteObjects':
        for (const one of textsOf(body, 'Key')) this.delete(bucket, one, call)
    }
  }

  rows(): ReadonlyMap<string, readonly StoredRow[]> {
    const rowOf = ({ key, bytes, headers }: StoredObject): StoredRow =>
      bytes === undefined ? { key, deleted: true } : { key, body: bodyValue(bytes), ...Object.fromEntries(headers) }
    const byBucket = Map.groupBy(this.objects.values(), ({ bucket }) => bucket)
    return new Map(Array.from(byBucket, ([bucket, objects]) => [bucket, objects.map(rowOf)]))
  }

  save(): ReturnType<Contents['save']> {
    const [saved, stored] = [new Map(this.objects), [...this.everStored]]
    return async (send) => {
      for (const [name, object] of this.objects)
        if (!saved.has(name) && object.bytes !== undefined) await send(requestFor('DELETE', object))
      for (const [name, object] of saved)
        if (this.objects.get(name) !== object) await send(requestFor(object.bytes ? 'PUT' : 'DELETE', object))
      this.objects = new Map(saved)
      this.everStored.clear()
      for (const name of stored) this.everStored.add(name)
    }
  }

  private delete(bucket: string, key: string, call: AwsCall): void {
    const name = `${bucket}/${key}`
    if (this.everStored.has(name) || !this.countsBlindDeletions) this.objects.delete(name)
    else this.objects.set(name, { bucket, key, bytes: undefined, headers: [], call })
  }
}

/** `call` has stored the object, so it has the object's path. */
function requestFor(method: 'PUT' | 'DELETE', { bytes, headers, call }: StoredObject): AwsRequest {
  const credentials = call.headers.filter(([name]) => name === 'authorization')
  const [path, port] = [call.path.split('?')[0]!, call.port]
  return { method, path, port, headers: [...credentials, ...headers], body: method === 'PUT' ? bytes! : '' }
}
