// SPDX-License-Identifier: GPL-3.0-or-later
// The letters with voting codes. All texts come as data, and are set as text.
// Every part has a fixed place and size, so nothing runs onto another voter's page.
// Only the top third faces the envelope's window: it shows neither the code nor who is asked to audit.

#let data = json(bytes(sys.inputs.data))

#set document(title: data.title)
#set text(font: "Libertinus Serif", size: 12pt, lang: data.language)
#set par(leading: 0.55em, spacing: 0.9em)
#set page(paper: "a4", margin: 0mm)

#let breakable(words) = words.replace(regex("\S{35,}"), word => word.text.clusters().join("\u{200b}"))
#let mono(value, size: 0.9em) = text(font: "DejaVu Sans Mono", size: size, breakable(value))
#let subtitle(words) = par(text(size: 1.2em, strong(words)))

// Sets `body` in a frame, in the largest type up to `size` at which it fits.
#let frame(x, y, width, height, body, size: 12pt) = place(dx: x, dy: y, context {
  let size = size
  let sized(size) = block(width: width, text(size: size, body))
  while size > 1pt and measure(sized(size)).height > height { size *= 0.92 }
  sized(size)
})

#let shared = {
  frame(20mm, 15mm, 170mm, 14mm, size: 17pt, strong(breakable(data.title)))
  place(dx: 20mm, dy: 32mm, line(length: 170mm))
  for fold in (99mm, 198mm) { place(dx: 6mm, dy: fold, line(length: 4mm, stroke: 0.3pt)) }
  place(dx: 20mm, dy: 106mm, subtitle(data.heading))
  frame(20mm, 135mm, 170mm, 64mm, {
    par(data.keep)
    par(data.secret)
    v(3mm)
    subtitle(data.how)
    enum(spacing: 0.9em, data.open + linebreak() + strong(mono(data.site)), data.type, data.vote)
  })
  frame(20mm, 267mm, 170mm, 9mm, breakable(data.help))
}

#let audit(is-drawn) = frame(20mm, 206mm, 170mm, 55mm, block(
  width: 100%, inset: 4mm, stroke: if is-drawn { 1.5pt } else { 0.3pt },
  {
    subtitle(if is-drawn { data.please_audit } else { data.may_audit })
    if is-drawn { par(data.request) }
    par(data.audit + linebreak() + strong(mono(data.checker)))
    if data.election_id != "" { par(data.compare + linebreak() + mono(data.election_id, size: 0.75em)) }
  },
))

// Without letters, the result is `form.pdf`: what they share, without and with the request to audit.
#if data.letters == () {
  for is-drawn in (false, true) { page(shared + if data.checker != "" { audit(is-drawn) }) }
}

#for letter in data.letters {
  page({
    frame(110mm, 50mm, 78mm, 28mm, size: 11pt, [#letter.recipient.map(breakable).join("\n")])
    place(image("form.pdf", page: if letter.audit { 2 } else { 1 }, width: 100%))
    place(dx: 20mm, dy: 114mm, rect(width: 170mm, height: 16mm, align(center + horizon, strong(mono(letter.code, size: 24pt)))))
    place(dx: 20mm, dy: 280mm, text(size: 9pt, data.made + " · " + letter.number))
  })
}
