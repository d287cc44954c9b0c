/** Tells commands that they run in one of the generated containers, whose files the host does not see. */

/** The image sets it. */
export const CONTAINER_VARIABLE = 'PETREL_IN_CONTAINER'

export function isInsideContainer(): boolean {
  return process.env[CONTAINER_VARIABLE] === '1'
}

/** Set for a node that watches a folder. */
export const HOST_FOLDER_VARIABLE = 'PETREL_HOST_FOLDER'

/** The path on the host of the folder that is mounted for this node to watch. */
export function hostFolderOfContainer(): string | undefined {
  return process.env[HOST_FOLDER_VARIABLE]
}
