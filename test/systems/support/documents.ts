import { strToU8, zipSync } from 'fflate'

export function zipOf(parts: Readonly<Record<string, string>>): Uint8Array {
  return zipSync(Object.fromEntries(Object.entries(parts).map(([name, xml]) => [name, strToU8(xml)])))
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
