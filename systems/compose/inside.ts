/** Tells commands that they run in one of the generated containers, whose files the host does not see. */

/** The image sets it. */
export const CONTAINER_VARIABLE = 'PETREL_IN_CONTAINER'

export function isInsideContainer(): boolean {
  return process.env[CONTAINER_VARIABLE] === '1'
}
