/** Deliveries that a node has moved from a blocked broker to its own disk, one in each file. */
import type { Disk } from '../../../sim/machine/machine.ts'
import type { Delivery } from '../../broker/client/client.ts'
import { dataOf, fileImage, prepareFile, publishFile } from '../../storage/atomic-file.ts'

const FOLDER = 'parked/'
/** The connection of a delivery that comes from the node's own disk. Its tag is the number of its file. */
export const PARKED_CONNECTION = -1

export interface ParkedFiles {
  nextNumber: number
}

/** A delivery, and the step that it is for. */
export interface StepDelivery {
  readonly step: string
  readonly delivery: Delivery
}

export type ToPark = Pick<Delivery, 'messageId' | 'body' | 'death'> & { readonly step: string }

/** Returns the numbers of the parked deliveries, oldest first. */
export function recoverParked(disk: Disk): ParkedFiles & { readonly numbers: number[] } {
  const numbers: number[] = []
  for (const path of disk.list(FOLDER)) {
    const number = Number(path.slice(FOLDER.length))
    // The delivery in a temporary file was never acknowledged.
    if (Number.isNaN(number)) disk.remove(path)
    else numbers.push(number)
  }
  numbers.sort((one, other) => one - other)
  return { nextNumber: (numbers.at(-1) ?? 0) + 1, numbers }
}

/** Writes a delivery and returns its number. It counts only after {@link commitParked}. */
export function prepareParked(files: ParkedFiles, disk: Disk, { step, messageId, body, death }: ToPark): number {
  const number = files.nextNumber++
  prepareFile(disk, FOLDER + number, fileImage({ step, messageId, body, ...(death && { death: { ...death } }) }))
  return number
}

/** Makes deliveries durable. Acknowledgements that are sent afterwards wait for that. */
export function commitParked(disk: Disk, numbers: readonly number[]): void {
  if (numbers.length === 0) return
  disk.sync()
  for (const number of numbers) publishFile(disk, FOLDER + number)
  disk.sync()
}

/** Throws FileDamaged if the file is missing or corrupt. */
export function readParked(disk: Disk, number: number): StepDelivery {
  const path = FOLDER + number
  const { step, ...content } = dataOf(disk.read(path) ?? new Uint8Array(0), path) as unknown as ToPark
  const origin = { exchange: '', routingKey: '', redelivered: true, connection: PARKED_CONNECTION, tag: number }
  return { step, delivery: { ...content, ...origin } }
}

export function removeParked(disk: Disk, number: number): void {
  disk.remove(FOLDER + number)
}
