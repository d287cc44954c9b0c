import { crc32, deflateRawSync } from 'node:zlib'
import { strToU8, Zip, type ZipInputFile, zipSync } from 'fflate'

export function zipOf(parts: Readonly<Record<string, string>>): Uint8Array {
  return zipSync(Object.fromEntries(Object.entries(parts).map(([name, xml]) => [name, strToU8(xml)])))
}

const DEFLATE_METHOD = 8

/** An archive of one large file. Node compresses the file, because fflate would take seconds. */
export function zipOfSpaces(filename: string, sizeBytes: number): Uint8Array {
  const spaces = Buffer.alloc(sizeBytes, ' ')
  const file: ZipInputFile = { filename, size: sizeBytes, crc: crc32(spaces), compression: DEFLATE_METHOD }
  const chunks: Uint8Array[] = []
  const zip = new Zip((error, chunk) => {
    if (error) throw error
    chunks.push(chunk)
  })
  zip.add(file)
  file.ondata!(null, new Uint8Array(deflateRawSync(spaces)), true)
  zip.end()
  return Buffer.concat(chunks)
}

/** One page with these text operators. It has no cross-reference table, which readers rebuild. */
export function pdfOf(operators: string, font = '/Subtype/Type1/BaseFont/Helvetica'): string {
  const content = `BT /F1 10 Tf 12 TL 20 200 Td ${operators} ET`
  return `%PDF-1.4
1 0 obj <</Type/Catalog/Pages 2 0 R>> endobj
2 0 obj <</Type/Pages/Count 1/Kids[3 0 R]>> endobj
3 0 obj <</Type/Page/Parent 2 0 R/MediaBox[0 0 300 300]/Resources<</Font<</F1<</Type/Font${font}>>>>>>/Contents 4 0 R>> endobj
4 0 obj <</Length ${content.length}>>
stream
${content}
endstream endobj
trailer <</Root 1 0 R>>`
}
