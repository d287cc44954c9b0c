import type { Disk } from '../../../sim/machine/machine.ts'
import { dataOf, fileImage } from '../../storage/atomic-file.ts'
import { type Batch, decodeParcel, encodeParcel } from '../batches/parcel.ts'
import type { Row } from '../declaration/pipeline.ts'
import type { Keeper, KeptSession } from './keeper.ts'

/** A set of rows spilled to disk together. */
export interface Run {
  readonly path: string
  readonly files: number
}

/** Machines read whole files, and a merge holds one file of each run in memory. So a run is split into many files. */
const FILES_PER_RUN = 40
const MIN_ROWS_PER_FILE = 250
const MAX_ROWS_PER_FILE = 1_000
const FOLDER = 'runs/'

/** Returns the runs that a step has spilled for one input. */
export function runsOf({ session, runs }: KeptSession, step: string, from: string): readonly Run[] {
  return (runs.get(from) ?? []).map((files, run) => ({ path: pathOf(step, session, from, run), files }))
}

/** Writes a run and returns its file count. Replaces any files that a crash left for the same run. Returns undefined,
 * and leaves no file, if the run does not fit. */
export function writeRunFiles(
  disk: Disk,
  step: string,
  { session, epoch, runs }: KeptSession,
  from: string,
  rows: readonly Row[],
  hasRoom: (bytes: number) => boolean,
): number | undefined {
  const run = runs.get(from)?.length ?? 0
  const evenRows = Math.ceil(rows.length / FILES_PER_RUN)
  const rowsPerFile = Math.min(MAX_ROWS_PER_FILE, Math.max(MIN_ROWS_PER_FILE, evenRows))
  const files = Math.ceil(rows.length / rowsPerFile)
  for (let file = 0; file < files; file++) {
    const path = `${pathOf(step, session, from, run)}/${file}`
    const some = rows.slice(file * rowsPerFile, (file + 1) * rowsPerFile)
    const batch: Batch = { kind: 'batch', session, epoch, from, lane: run, sequence: file, rows: some }
    if (disk.read(path) !== undefined) disk.remove(path)
    const image = fileImage(encodeParcel(batch))
    if (!hasRoom(image.length)) {
      for (const written of disk.list(`${pathOf(step, session, from, run)}/`)) disk.remove(written)
      return undefined
    }
    disk.append(path, image)
  }
  return files
}

/** Reads one file of a run. Throws FileDamaged if it is missing or corrupt. */
export function readRunFile(disk: Disk, { path }: Run, file: number): readonly Row[] {
  const name = `${path}/${file}`
  const image = dataOf(disk.read(name) ?? new Uint8Array(0), name)
  return (decodeParcel(image as Uint8Array) as Batch).rows
}

export function removeRuns(disk: Disk, step: string, session: KeptSession): void {
  for (const from of session.runs.keys())
    for (const { path, files } of runsOf(session, step, from))
      for (let file = 0; file < files; file++) disk.remove(`${path}/${file}`)
}

/** Removes the orphaned run files that a crash has left. */
export function removeStrayRuns(disk: Disk, keepers: ReadonlyMap<string, Keeper>): void {
  for (const path of disk.list(FOLDER)) {
    const [, step = '', session = '', from = '', run, file] = path.split('/')
    const files = keepers.get(step)?.sessions.get(session)?.runs.get(from)?.[Number(run)] ?? 0
    if (Number(file) >= files) disk.remove(path)
  }
}

function pathOf(step: string, session: string, from: string, run: number): string {
  return `${FOLDER}${step}/${session}/${from}/${run}`
}
