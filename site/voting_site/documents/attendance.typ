// SPDX-License-Identifier: GPL-3.0-or-later
// The proof of attendance. All texts come as data, and are set as text.

#let data = json(bytes(sys.inputs.data))
#let accent = rgb(data.accent)
#let soft = rgb("#4b5a64")
#let hair = 0.5pt + rgb("#dbd8cf")

#set document(title: data.title)
#set text(font: "Libertinus Serif", size: 12pt, lang: data.language, fill: rgb("#17232b"))
#set page(paper: "a4", margin: 24mm)
#show heading: set text(fill: accent)
#show heading.where(level: 1): set text(size: 28pt)
#show heading.where(level: 1): set block(above: 18mm, below: 8mm)

#grid(
  columns: (auto, 1fr), column-gutter: 5mm, align: horizon,
  if data.emblem.len() > 0 { pdf.artifact(image(bytes(data.emblem), height: 14mm)) },
  text(size: 14pt, weight: "bold", data.organiser),
)
#pdf.artifact(line(length: 100%, stroke: 1.5pt + accent))

#heading(data.title)
#if data.test != "" { block(fill: rgb("#fcf1e0"), inset: 4mm, width: 100%, strong(data.test)) }
#text(size: 13pt, data.lead)

#v(5mm)
#grid(
  columns: (58mm, 1fr), inset: (y: 3.5mm), stroke: (y: hair),
  ..data.facts.map(((label, value)) => (text(fill: soft, label), strong(value))).flatten(),
)

#v(12mm)
#grid(
  columns: (52mm, 1fr), column-gutter: 10mm,
  image(bytes(data.qr), width: 100%, alt: data.heading),
  {
    heading(level: 2, data.heading)
    v(2mm)
    par(data.how)
    par(link(data.link, underline(text(fill: accent, data.page))))
  },
)

#v(1fr)
#text(size: 9pt, fill: soft, {
  data.election.at(0)
  linebreak()
  text(font: "DejaVu Sans Mono", size: 8.5pt, data.election.at(1))
})
