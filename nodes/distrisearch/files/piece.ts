const PIECE = 'piece/'

/** The storage key of a chunk. Chunks are not shared between uploads, so they can be deleted with their file. */
export function pieceKey(upload: string, hash: string): string {
  return `${PIECE}${upload}/${hash}`
}

/** Returns the upload id in a chunk's key, or undefined for any other key. */
export function uploadOfPiece(key: string): string | undefined {
  return key.startsWith(PIECE) ? key.slice(PIECE.length, key.lastIndexOf('/')) : undefined
}

/** The key that marks an upload as abandoned, so that its file is rejected. */
export function abandonedKey(upload: string): string {
  return `abandoned/${upload}`
}
