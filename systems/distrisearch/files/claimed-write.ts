/**
 * Replaces a file's version only if its writer has seen it, even if other nodes write the same file at the same time.
 *
 * A writer claims a revision, stores its version unless it then finds a later claim, and reads once more. It succeeds only
 * if that read shows no rival. Any writer with a later claim then sees the new version, and any with an earlier one loses to
 * it. These are the two phases of Disk Paxos (Gafni and Lamport, 2003), so a writer that stops blocks nobody.
 */
import { setTimeout } from 'node:timers/promises'
import { type Claim, nextRevision, openClaimsAfter } from '../../../nodes/distrisearch/files/claim.ts'
import { type FileName, type FileVersion, isLater } from '../../../nodes/distrisearch/files/version.ts'
import type { Millis } from '../../../sim/machine/machine.ts'
import type { Desk } from './desk.ts'
import { NotStored, unknownOutcome, versionNotStored } from './not-stored.ts'
import { insist, type Patience } from './patience.ts'

export type NewVersion = Omit<FileVersion, 'revision'>

/**
 * `overtaken`: a concurrent write has replaced the version, which may have been visible for a moment. Its chunks are deleted,
 * so another attempt needs a new upload id.
 */
export type WriteResult = FileVersion | 'declined' | 'overtaken'

interface Writers {
  /** The latest version, which may be a deletion. */
  readonly latest: FileVersion | undefined
  readonly claims: readonly Claim[]
}

const MAX_PAUSE_MS: Millis = 100
/** A writer gives way to the claims of others this often, and then assumes that they have stopped. */
const MAX_COURTESY_PAUSES = 10
const MAX_ROUNDS = 100
/** How long a stored version waits for a rival to finish or withdraw. */
const RIVAL_TIMEOUT_MS: Millis = 10_000

/**
 * Stores what `next` makes of the latest version, or nothing if it returns undefined. `next` is called again after a
 * concurrent change. Throws {@link NotStored}.
 */
export async function writeClaimed(
  desk: Pick<Desk, 'ask'>,
  { node, path }: FileName,
  next: (latest: FileVersion | undefined) => NewVersion | undefined,
  deadline: Patience,
): Promise<WriteResult> {
  const name: FileName = { node, path }
  let courtesyPauses = 0
  for (let round = 0; round < MAX_ROUNDS; round++) {
    if (round > 0) await pauseAtRandom()
    const { latest, claims } = await findWriters(desk, name, deadline)
    const draft = next(latest)
    if (draft === undefined) return 'declined'
    if (openClaimsAfter(latest, claims).length > 0 && courtesyPauses++ < MAX_COURTESY_PAUSES) continue
    courtesyPauses = 0

    const version: FileVersion = { ...draft, revision: nextRevision(latest, claims) }
    const claim: Claim = { revision: version.revision, upload: version.upload, follows: latest?.upload ?? null }
    await storeClaim(desk, name, claim, deadline)
    const answer = await insist(desk, { type: 'STORE FILE', file: version, follows: claim.follows }, deadline)
    if (answer.status === 200) return confirm(desk, version, deadline)
    if (answer.mayTakeEffect === true) {
      if (answer.file !== undefined && isLater(answer.file, version)) return 'overtaken'
      throw versionNotStored(answer)
    }
    const isConflict = answer.claims !== undefined
    if (!isConflict) throw versionNotStored(answer)
    await storeClaim(desk, name, { ...claim, isWithdrawn: true }, deadline)
  }
  throw new NotStored({ status: 503, message: 'too many others are changing the same file; try again' })
}

/** Waits until no writer is left that could replace the version without having seen it. */
async function confirm(desk: Pick<Desk, 'ask'>, version: FileVersion, deadline: Patience): Promise<WriteResult> {
  const name: FileName = { node: version.node, path: version.path }
  const untilMs = performance.now() + RIVAL_TIMEOUT_MS
  do {
    const { latest, claims } = await findWriters(desk, name, deadline).catch((error: Error) => {
      throw unknownOutcome(error.message)
    })
    if (latest?.upload !== version.upload) return 'overtaken'
    if (openClaimsAfter(version, claims).every(({ follows }) => follows === version.upload)) return version
    await pauseAtRandom()
  } while (performance.now() < untilMs)
  throw unknownOutcome('another write of the same file has begun, and has not finished')
}

async function findWriters(desk: Pick<Desk, 'ask'>, name: FileName, deadline: Patience): Promise<Writers> {
  const answer = await insist(desk, { type: 'FIND CLAIMS', ...name }, deadline)
  if (answer.status !== 200) throw new NotStored(answer)
  return { latest: answer.file, claims: answer.claims ?? [] }
}

async function storeClaim(desk: Pick<Desk, 'ask'>, name: FileName, claim: Claim, deadline: Patience): Promise<void> {
  const answer = await insist(desk, { type: 'STORE CLAIM', ...name, claim }, deadline)
  const { status } = answer
  if (status === 507) throw new NotStored(answer)
  // The storage's own message would warn of an effect, but a claim changes nothing that a client can see.
  if (status !== 200) throw new NotStored({ status, message: 'too few replicas answer' })
}

function pauseAtRandom(): Promise<void> {
  return setTimeout(Math.random() * MAX_PAUSE_MS)
}
