import { nodeGlobals } from '../../../nodejs/host/dom-environment.ts'
import { adopt } from '../../../nodejs/host/realm/adopt.ts'
import { defineHandlers, ProgressEvent } from '../events.ts'
import { decodeDocument } from '../../../sim/encoding/text.ts'

const States = { EMPTY: 0, LOADING: 1, DONE: 2 } as const
const EVENTS = ['loadstart', 'progress', 'load', 'abort', 'error', 'loadend']

/** Reads the blobs that tabs have, which are Node's. Each event is a task of its own. */
export class FileReader extends nodeGlobals.EventTarget {
  readyState: number = States.EMPTY
  result: unknown = null
  error: unknown = null
  /** Stands for the read in progress. */
  #current: object | undefined

  static {
    Object.assign(this, States)
    Object.assign(this.prototype, States)
    defineHandlers(this.prototype, EVENTS)
  }

  readAsArrayBuffer(blob: Blob): void {
    this.#start(blob, (bytes) => new Uint8Array(bytes).buffer)
  }

  readAsBinaryString(blob: Blob): void {
    this.#start(blob, (bytes) => bytes.toString('latin1'))
  }

  readAsText(blob: Blob, encoding?: string): void {
    // Unlike the standard, Chromium ignores a charset in the blob's type.
    this.#start(blob, (bytes) => decodeDocument(bytes, encoding))
  }

  readAsDataURL(blob: Blob): void {
    this.#start(blob, (bytes) => `data:${blob.type || 'application/octet-stream'};base64,${bytes.toString('base64')}`)
  }

  abort(): void {
    this.result = null
    if (this.readyState !== States.LOADING) return
    this.error = new DOMException('The read was aborted.', 'AbortError')
    this.#end('abort', 0)
  }

  #start(blob: Blob, convert: (bytes: Buffer) => unknown): void {
    if (!(blob instanceof Blob)) throw adopt(new TypeError("The parameter is not of type 'Blob'."))
    if (this.readyState === States.LOADING) throw new DOMException('The object is already busy.', 'InvalidStateError')
    Object.assign(this, { readyState: States.LOADING, result: null, error: null })
    void this.#read(blob, convert)
  }

  async #read(blob: Blob, convert: (bytes: Buffer) => unknown): Promise<void> {
    const read = (this.#current = {})
    const bytes = Buffer.from(await blob.arrayBuffer())
    const finish = (): void => {
      this.result = convert(bytes)
      this.#end('load', bytes.length)
    }
    for (const step of [() => this.#report('loadstart', 0), () => this.#report('progress', bytes.length), finish]) {
      await new Promise((resolve) => setImmediate(resolve))
      if (this.#current === read) step()
    }
  }

  #end(type: 'abort' | 'load', loaded: number): void {
    this.#current = undefined
    this.readyState = States.DONE
    this.#report(type, loaded)
    // A listener may have begun the next read.
    if (this.readyState !== States.LOADING) this.#report('loadend', loaded)
  }

  #report(type: string, loaded: number): void {
    this.dispatchEvent(new ProgressEvent(type, { loaded, total: loaded, lengthComputable: true }))
  }
}
