"""Hooks of MkDocs, which build the site from pages that are written for a Git host.

The site has the layout of the repository, so that relative links need no change. It contains the
pages of the navigation and everything that they link to, directly or indirectly. A source file or a
folder gets a generated page. MkDocs runs in strict mode, so each warning fails the build.
"""

import html
import logging
import os
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import unquote

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files
from mkdocs.structure.pages import Page

ROOT = Path(__file__).resolve().parent.parent
GENERATED = ROOT / "target/site-generated"
IMAGES = {".png", ".svg"}
LANGUAGES = {".java": "java", ".json": "json", ".proto": "protobuf", ".sh": "bash", ".toml": "toml",
             ".xml": "xml", ".yaml": "yaml"}

CODE = r"(?P<ticks>`+)(?s:.*?)(?P=ticks)"
# A relative link without its anchor, or code, in which the same text is no link.
LINK = re.compile(CODE + r"|(?<=\]\()(?P<path>[^)#:\s]+)(?=[)#])")
LIST_ITEM = re.compile(r"(\*|\d+\.) +")

DIAGRAMS = """<script src="{root}/mermaid/mermaid.min.js"></script>
<script>
mermaid.initialize({{startOnLoad: false}});
mermaid.run({{querySelector: ".diagram"}});
</script>"""

log = logging.getLogger("mkdocs.hooks")
# Would list every page that is not in the navigation.
logging.getLogger("mkdocs.structure.nav").setLevel(logging.WARNING)

# The Markdown of each page by the path of its source, and its HTML by its path in the site.
sources: dict[str, str] = {}
rendered: dict[str, str] = {}


def page_of(target: Path) -> Path:
    """Returns the page that shows a file or a folder. The page need not exist in the repository."""
    if target.is_dir():
        return target / "README.md"
    return target if target.suffix in {".md", *IMAGES} else target.with_name(target.name + ".md")


def markdown_of(target: Path) -> str:
    name = target.relative_to(ROOT)
    if page_of(target).is_file():
        return indent_lists(page_of(target).read_text("utf-8"))
    if target.is_dir():
        files = subprocess.check_output(["git", "ls-files"], cwd=target, text=True).splitlines()
        body = "\n".join(f"* [`{file}`]({file})" for file in files)
    else:
        body = f"````{LANGUAGES.get(target.suffix, 'text')}\n{target.read_text('utf-8')}\n````"
    return f"# {name}\n\n{body}\n"


def indent_lists(markdown: str) -> str:
    """Indents the blocks within list items by four spaces, which Python-Markdown requires."""
    lines, start, width, fenced = [], 0, 0, False
    for line in markdown.splitlines():
        if not fenced and line[:1].strip():
            item = LIST_ITEM.match(line)
            # After a block, the next item needs an empty line before it.
            if item and width and lines[-1].strip() and "" in lines[start:]:
                lines.append("")
            width, start = (item.end() if item else 0), len(lines)
        elif width and line.startswith(" " * width):
            line = "    " + line[width:]
        fenced ^= line.lstrip().startswith("```")
        lines.append(line)
    return "\n".join(lines)


def pages_in(nav: object) -> Iterator[str]:
    if isinstance(nav, str):
        yield nav
    elif isinstance(nav, (list, dict)):
        for each in nav.values() if isinstance(nav, dict) else nav:
            yield from pages_in(each)


def link_to_pages(markdown: str, folder: Path, targets: list[Path]) -> str:
    """Points each link at the page of its target, and adds the target to the list."""

    def replace(match: re.Match[str]) -> str:
        if not match["path"]:
            return match[0]
        target = (folder / match["path"]).resolve()
        if not target.exists() or not target.is_relative_to(ROOT):
            return match[0]  # MkDocs reports it.
        targets.append(target)
        return os.path.relpath(page_of(target), folder)

    return LINK.sub(replace, markdown)


def on_files(files: Files, config: MkDocsConfig) -> Files:
    def file_of(path: Path, base: Path) -> File:
        return File(str(path.relative_to(base)), str(base), config.site_dir, False)

    result = [file for file in files if not Path(file.abs_src_path).is_relative_to(config.docs_dir)]
    result += [file_of(path, GENERATED) for path in GENERATED.rglob("*") if path.is_file()]
    result.append(file_of(ROOT / ".ci/site.css", ROOT / ".ci"))
    pending = [ROOT / name for name in pages_in(config.nav) if (ROOT / name).is_file()]
    found = set()
    while pending:
        target = pending.pop()
        page = page_of(target)
        if page not in found:
            found.add(page)
            result.append(file_of(page, ROOT))
            if page.suffix == ".md":
                sources[result[-1].src_uri] = link_to_pages(markdown_of(target), page.parent, pending)
    for page in sorted(set(Path(config.docs_dir).rglob("*.md")) - found):
        log.warning("%s is neither in mkdocs.yml nor linked from a page", page.relative_to(ROOT))
    return Files(result)


def on_page_read_source(page: Page, **_: object) -> str:
    return sources[page.file.src_uri]


def on_page_content(content: str, page: Page, **_: object) -> str:
    # A table needs a backslash before a bar even in code, where Python-Markdown keeps it.
    content = re.sub(r"(?s)<td.*?</td>", lambda cell: cell[0].replace("\\|", "|"), content)
    rendered[page.file.dest_uri] = content
    if 'class="diagram"' in content:
        content += DIAGRAMS.format(root=os.path.relpath(".", Path(page.file.dest_uri).parent))
    return content


def on_post_build(**_: object) -> None:
    """Reports links to headings that do not exist, which MkDocs 1.4 does not check."""
    for name, content in rendered.items():
        for path, anchor in re.findall(r'<a href="([^"#:]*)#([^"]+)"', content):
            target = os.path.normpath(Path(name).parent / path) if path else name
            if f' id="{html.unescape(unquote(anchor))}"' not in rendered.get(target, ""):
                log.warning("%s links to %s#%s, but that page has no such heading", name, path, anchor)
