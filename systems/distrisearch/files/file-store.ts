import { createHash, randomUUID } from 'node:crypto'
import { constants } from 'node:fs'
import { open, type FileHandle } from 'node:fs/promises'
import { posix } from 'node:path'
import { nextRevision } from '../../../nodes/distrisearch/files/claim.ts'
import { MOST_PIECES } from '../../../nodes/distrisearch/files/version-schema.ts'
import {
  type FileContent,
  type FileName,
  type FileVersion,
  fileKey,
} from '../../../nodes/distrisearch/files/version.ts'
import type { Consistency } from '../../../nodes/distrisearch/messages/requests.ts'
import type { TextExtractor } from '../extraction/text-extractor.ts'
import type { Desk } from './desk.ts'
import { Lane } from './lane.ts'
import { KeyedQueue } from './keyed-queue.ts'
import { type NewVersion, writeClaimed } from './claimed-write.ts'
import { isNoRoom, NotStored, unknownOutcome, versionNotStored } from './not-stored.ts'
import { insist, type Patience } from './patience.ts'
import { findFile, spellingsOf } from './lookup.ts'
import { newUploadId, yieldingUploadId, extractionOf } from './upload-id.ts'
import { problemMessage } from '../extraction/extracted-text.ts'
import type { Log } from '../../../runtime/log/log.ts'

export const PIECE_BYTES = 1 << 20
export const MOST_FILE_BYTES = MOST_PIECES * PIECE_BYTES
/** Concurrent chunk writes per file. Each chunk stays in memory until it has a quorum. */
const CONCURRENT_CHUNKS = 4
/** The longest extension that is stored as a file's type. */
const MAX_TYPE_LENGTH = 64
/** How often a write starts again because a concurrent one has replaced it. */
const MAX_ATTEMPTS = 5

export interface Source {
  /** The local file to read. */
  readonly absolutePath: string
  readonly modifiedMs: number
  /** The latest revision that the writer knows. Only a hint: the write always follows the latest stored revision. */
  readonly lastRevision?: number
  /** The SHA-256 that the file must have, in hex. */
  readonly sha256?: string | undefined
}

/** Returns why a write must not replace the current content. Each hash is undefined if there is no such content. */
export type Precondition = (currentHash: string | undefined, newHash: string | undefined) => string | undefined

export interface WriteOptions {
  readonly consistency?: Consistency | undefined
  /** Absent only for the node that watches a file. It needs no claims, because its folder decides. */
  readonly precondition?: Precondition | undefined
}

/** The bytes of an upload are not those that its client declared. */
export class WrongContent extends NotStored {
  constructor() {
    super({ status: 400, message: 'the bytes received do not have the declared SHA-256; upload the file again' })
  }
}

export interface Stored {
  readonly file: FileVersion
  /** Why the file is not fully searchable. */
  readonly problem?: string | undefined
}

/**
 * Stores local files in the ring: first their chunks, then their metadata and text. A write throws `Dropped` if the
 * signal of its deadline aborts while it waits behind others.
 */
export class FileStore {
  private readonly desk: Pick<Desk, 'ask'>
  private readonly lane = new Lane()
  private readonly extractor: TextExtractor

  private readonly log: Log
  /** The pending writes of each file. */
  private readonly writes = new KeyedQueue()

  constructor(desk: Pick<Desk, 'ask'>, extractor: TextExtractor, log: Log) {
    this.log = log
    this.desk = desk
    this.extractor = extractor
  }

  /**
   * Resolves once a quorum has the file (with eventual consistency, its chunks). Throws {@link NotStored} on failure.
   */
  async store(name: FileName, source: Source, deadline: Patience, options: WriteOptions = {}): Promise<Stored> {
    const { sha256, modifiedMs, lastRevision = 0 } = source
    if (sha256 !== undefined) await this.check(name, sha256, deadline, options)
    const { text, ...extraction } = await this.extractor.extract(source.absolutePath, deadline.signal)
    deadline.onProgress?.()
    const file = await untilKept(async () => {
      const upload = newUploadId(extraction.problem)
      const pieces = await this.storeChunks(upload, source, deadline)
      if (sha256 !== undefined && pieces.hash !== sha256) throw new WrongContent()
      const content: FileContent = { ...pieces, type: typeOf(name.path), modifiedMs, text }
      return this.commit({ ...name, upload, content }, lastRevision, deadline, options).catch(
        async (error: unknown) => {
          if (isNoRoom(error)) await this.desk.ask({ type: 'DROP PIECES', upload, hashes: pieces.pieces })
          throw error
        },
      )
    })
    return { file, problem: problemMessage(extraction) }
  }

  remove(name: FileName, lastRevision: number, deadline: Patience, options: WriteOptions = {}): Promise<FileVersion> {
    return untilKept(() =>
      this.commit({ ...name, upload: randomUUID(), content: null }, lastRevision, deadline, options),
    )
  }

  /** Where an upload goes: over the file that has this name in any spelling, or else under the name in NFC. */
  async targetOf({ node, path }: FileName, deadline: Patience): Promise<FileName> {
    if (spellingsOf(path).length === 1) return { node, path }
    return { node, path: (await this.current({ node, path }, deadline))?.path ?? path.normalize('NFC') }
  }

  /** Extracts the text again from a local copy, and stores it if it differs. A newer version is never replaced. */
  async reindex(file: FileVersion, absolutePath: string, deadline: Patience): Promise<void> {
    const content = file.content!
    const { text, problem } = await this.extractor.extract(absolutePath)
    const isSame = text === content.text && problem === extractionOf(file.upload).problem
    if (isSame) return
    const upload = yieldingUploadId(newUploadId(problem))
    const pieces = await this.storeChunks(upload, { absolutePath, modifiedMs: content.modifiedMs }, deadline)
    if (pieces.hash !== content.hash) throw new Error('the downloaded copy does not match its checksum')
    // A failed attempt must not take away text that was searchable.
    const version: NewVersion = { ...file, upload, content: { ...content, ...pieces, text: text || content.text } }
    const next = (latest: FileVersion | undefined): NewVersion | undefined =>
      latest?.upload === file.upload ? version : undefined
    await writeClaimed(this.inLane(deadline), file, next, deadline)
  }

  private inLane({ signal }: Pick<Patience, 'signal'> = {}): Pick<Desk, 'ask'> {
    return { ask: (request) => this.lane.pass(() => this.desk.ask(request), signal) }
  }

  private async current(name: FileName, deadline: Patience): Promise<FileVersion | undefined> {
    const answer = await findFile(this.inLane(deadline), name)
    if (answer.status !== 200 && answer.status !== 404) throw new NotStored(answer)
    return answer.file
  }

  /** Refuses a write early, before work is spent on it. Only `publish` decides reliably. */
  private async check(name: FileName, newHash: string, deadline: Patience, options: WriteOptions): Promise<void> {
    if (options.precondition === undefined) return
    const current = await this.current(name, deadline)
    demand(options.precondition, current, newHash)
  }

  /** Writes of one file through this node take effect in order, including those that finish in the background. */
  private async commit(
    file: NewVersion,
    lastRevision: number,
    deadline: Patience,
    options: WriteOptions,
  ): Promise<FileVersion | 'overtaken'> {
    const isEventual = options.consistency === 'eventual'
    // An eventual write is accepted now, so it goes on after its client has left.
    const own: Patience = isEventual ? { untilMs: deadline.untilMs } : deadline
    const written = this.writes.run(fileKey(file), () => this.publish(file, lastRevision, own, options), own.signal)
    if (isEventual) {
      written.catch((error: Error) =>
        this.log.warn({ warning: 'write' }, `An eventual write of ${file.node}/${file.path} failed: ${error.message}`),
      )
      return { ...file, revision: lastRevision + 1 }
    }
    const version = await written
    if (options.consistency === 'strong' && version !== 'overtaken') {
      const confirmed = await findFile(this.inLane(), file, 'strong')
      if (confirmed.status === 503) throw unknownOutcome(`written to a quorum, but ${confirmed.message}`)
    }
    return version
  }

  private async publish(
    file: NewVersion,
    lastRevision: number,
    deadline: Patience,
    { precondition }: WriteOptions,
  ): Promise<FileVersion | 'overtaken'> {
    if (precondition === undefined) return this.overwrite(file, lastRevision, deadline)
    const next = (latest: FileVersion | undefined): NewVersion => {
      demand(precondition, latest, file.content?.hash)
      return file
    }
    // `next` throws instead of declining.
    return (await writeClaimed(this.inLane(deadline), file, next, deadline)) as FileVersion | 'overtaken'
  }

  /** Stores the version under an explicit revision, which makes retries safe. On a conflict, tries a higher revision. */
  private async overwrite(
    file: NewVersion,
    lastRevision: number,
    deadline: Patience,
  ): Promise<FileVersion | 'overtaken'> {
    for (let revision = lastRevision + 1; ;) {
      const version: FileVersion = { ...file, revision }
      const answer = await insist(this.inLane(deadline), { type: 'STORE FILE', file: version }, deadline)
      if (answer.status === 200) return version
      if (answer.claims === undefined) throw versionNotStored(answer)
      // An earlier attempt may have been stored and replaced, which deletes its chunks.
      if (answer.mayTakeEffect === true) return 'overtaken'
      revision = nextRevision(answer.file, answer.claims)
    }
  }

  /** Computes the size and hashes from the bytes read, so that they match even if the file changes meanwhile. */
  private async storeChunks(
    upload: string,
    { absolutePath }: Source,
    deadline: Patience,
  ): Promise<Pick<FileContent, 'hash' | 'pieceBytes' | 'pieces' | 'sizeBytes'>> {
    const whole = createHash('sha256')
    const pieces: string[] = []
    const storing = new Set<Promise<void>>()
    let sizeBytes = 0
    const file = await open(absolutePath, constants.O_RDONLY | (constants.O_NOFOLLOW ?? 0))
    try {
      for (;;) {
        const bytes = await readChunk(file, sizeBytes)
        if (bytes.length === 0) break
        if (pieces.length === MOST_PIECES) {
          throw new NotStored({ status: 413, message: `a file may have at most ${MOST_FILE_BYTES} bytes` })
        }
        sizeBytes += bytes.length
        whole.update(bytes)
        const hash = createHash('sha256').update(bytes).digest('hex')
        pieces.push(hash)
        const stored: Promise<void> = this.storeChunk(upload, hash, bytes, deadline).then(
          () => void storing.delete(stored),
        )
        // A chunk can fail while the next one is read. It stays in the set, so that the failure is not missed.
        stored.catch(() => undefined)
        storing.add(stored)
        if (storing.size >= CONCURRENT_CHUNKS) await Promise.race(storing)
        if (bytes.length < PIECE_BYTES) break
      }
      await Promise.all(storing)
    } catch (error) {
      await Promise.allSettled(storing)
      // A file that does not fit must not keep the ring full until its chunks expire.
      if (isNoRoom(error)) await this.desk.ask({ type: 'DROP PIECES', upload, hashes: pieces })
      throw error
    } finally {
      await file.close()
    }
    return { hash: whole.digest('hex'), pieceBytes: PIECE_BYTES, pieces, sizeBytes }
  }

  private async storeChunk(upload: string, hash: string, bytes: Uint8Array, deadline: Patience): Promise<void> {
    const answer = await insist(this.inLane(deadline), { type: 'STORE PIECE', upload, hash, bytes }, deadline)
    // A chunk without its file changes nothing that a client can see, whatever the storage warns of.
    if (answer.status === 503) throw new NotStored({ status: 503, message: 'too few replicas of a chunk answer' })
    if (answer.status !== 200) throw new NotStored(answer)
    deadline.onProgress?.()
  }
}

/** Repeats a write, with a new upload id each time, until no concurrent write has replaced it. */
async function untilKept(write: () => Promise<FileVersion | 'overtaken'>): Promise<FileVersion> {
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const result = await write()
    if (result !== 'overtaken') return result
  }
  throw new NotStored({ status: 409, message: 'other writes of the same file keep replacing this one' })
}

function demand(precondition: Precondition, current: FileVersion | undefined, newHash: string | undefined): void {
  const message = precondition(current?.content?.hash, newHash)
  if (message !== undefined) throw new NotStored({ status: 412, message })
}

/** Reads a full chunk, or the rest of the file. */
async function readChunk(file: FileHandle, position: number): Promise<Uint8Array> {
  const { size } = await file.stat()
  const bytes = new Uint8Array(Math.max(0, Math.min(PIECE_BYTES, size - position)))
  let length = 0
  while (length < bytes.length) {
    const { bytesRead } = await file.read(bytes, length, bytes.length - length, position + length)
    if (bytesRead === 0) break
    length += bytesRead
  }
  return bytes.subarray(0, length)
}

function typeOf(path: string): string {
  const type = posix.extname(path).slice(1).toLowerCase()
  return type.length > MAX_TYPE_LENGTH ? '' : type
}
