const sharp = require('sharp')
require('./serve.cjs')(async () => {
  const png = await sharp({ create: { width: 64, height: 64, channels: 3, background: 'red' } })
    .resize(8)
    .png()
    .toBuffer()
  return `${(await sharp(png).metadata()).width} ${png.toString('base64')}`
})
