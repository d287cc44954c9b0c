// The errors of node:fs.
import fs, { promises } from 'node:fs'
import { tried } from './support/tell.mjs'

fs.writeFileSync('file', 'text')
fs.mkdirSync('folder/full', { recursive: true })
fs.mkdirSync('empty')
console.log('A process has some files open by now.')
const closed = fs.openSync('file', 'r')
fs.closeSync(closed)
await tried('readSync of a closed file', () => fs.readSync(closed, Buffer.alloc(1)))
await tried('closeSync of a closed file', () => fs.closeSync(closed))
await tried('fstatSync of a closed file', () => fs.fstatSync(closed))
await tried('fsyncSync of a closed file', () => fs.fsyncSync(closed))
const readable = fs.openSync('file', 'r')
console.log('numbers are used again:', readable === closed)

const failures = {
  access: ['missing'],
  open: ['missing/file'],
  openTaken: ['file', 'wx'],
  openFolder: ['folder', 'w'],
  openBelowFile: ['file/below', 'w'],
  readFile: ['missing'],
  writeFile: ['missing/file', ''],
  writeFileFolder: ['folder', ''],
  appendFile: ['missing/file', ''],
  copyFile: ['missing', 'to'],
  copyFileNowhere: ['file', 'missing/to'],
  copyFileTaken: ['file', 'file', fs.constants.COPYFILE_EXCL],
  rename: ['missing', 'to'],
  renameNowhere: ['file', 'missing/to'],
  renameOntoFull: ['empty', 'folder'],
  renameOntoFile: ['empty', 'file'],
  renameFileOntoFolder: ['file', 'empty'],
  renameIntoItself: ['folder', 'folder/full/inside'],
  unlink: ['missing'],
  rmdir: ['missing'],
  rmdirFull: ['folder'],
  rmdirFile: ['file'],
  rmdirRecursively: ['folder', { recursive: true }],
  rm: ['missing'],
  rmFolder: ['folder'],
  mkdir: ['folder'],
  mkdirNowhere: ['missing/folder'],
  mkdirFile: ['file', { recursive: true }],
  mkdirBelowFile: ['file/below', { recursive: true }],
  readdir: ['missing'],
  readdirFile: ['file'],
  stat: ['missing'],
  statBelowFile: ['file/below'],
  lstat: ['missing'],
  truncate: ['missing'],
  truncateDescriptor: [1],
  chmod: ['missing', 0o600],
  utimes: ['missing', 1, 1],
  readlink: ['file'],
  openFlags: ['file', 'what'],
  openNothing: [undefined],
  readFileNull: ['a\0b'],
  writeFileNumber: ['file', 5],
  readFileEncoding: ['file', 'what'],
}
for (const [what, items] of Object.entries(failures)) {
  const name = /^(?:appendFile|copyFile|readFile|writeFile|[a-z]+)/.exec(what)[0]
  await tried(`${what}Sync`, () => fs[`${name}Sync`](...items))
  await tried(what, () => promises[name](...items))
}

await tried('writeSync to a file that is only read', () => fs.writeSync(readable, 'x'))
await tried('ftruncateSync of a file that is only read', () => fs.ftruncateSync(readable, 1))
await tried('readSync past the buffer', () => fs.readSync(readable, Buffer.alloc(2), 0, 5))
// The error details of these calls vary, so only the code is compared.
const codeOf = async (action) => {
  try {
    await action()
  } catch ({ code }) {
    return code
  }
}
// Only Node 26 includes the path in this error, while the simulation is the same on every version.
console.log('readFile of a folder:', await codeOf(() => promises.readFile('folder')))
console.log('readFileSync of a folder:', await codeOf(() => fs.readFileSync('folder')))
console.log('no callback:', await codeOf(() => fs.readFile('file')))
for (const name of ['mkdtemp', 'opendir', 'realpath'])
  console.log(name, await codeOf(() => fs[`${name}Sync`]('missing/x')), await codeOf(() => promises[name]('missing/x')))
await tried(
  'a callback with an error',
  () => new Promise((resolve, reject) => void fs.readFile('missing', (error) => (error ? reject(error) : resolve()))),
)
await tried('an aborted read', () => promises.readFile('file', { signal: AbortSignal.abort() }))
await tried('an aborted write', () => promises.writeFile('file', '', { signal: AbortSignal.abort() }))
await tried('nothing was lost', () => fs.readdirSync('.', { recursive: true }).sort())
