import { cpSync, mkdirSync, rmSync } from 'node:fs'
import { createWorkspace } from '../../docs/workspace.ts'
import { sharedFolder } from '../../support/temp-folder.ts'

/**
 * Returns a function that makes a fresh copy of a stored project, with Petrel installed. Each copy replaces the one
 * before, because the caches of compiled code go by path.
 */
export function projectCopier(stored: string): () => string {
  const folder = sharedFolder()
  return () => {
    rmSync(folder, { recursive: true })
    mkdirSync(folder)
    createWorkspace([], folder)
    cpSync(stored, folder, { recursive: true })
    return folder
  }
}
