"""Adapts the manual, which is written for GitHub, to MkDocs."""

import logging
import posixpath
import re
from pathlib import Path

from mkdocs.structure.files import File

LOG = logging.getLogger("mkdocs.hooks")
CHECKOUT = Path(__file__).resolve().parents[2]
INDEX = "README.md"

# The site shows these pages from outside the folder docs in its folder OUTSIDE.
OUTSIDE_PAGES = ("*.md", "libraries/*/README.md", "config/schema/README.md")
OUTSIDE = "repository/"

# The search ranks the guide first, and the pages for contributors last.
SEARCH_BOOSTS = {"guide/": 3, "formats/": 0.02, "decisions/": 0.02, "contributing.md": 0.02}

LINK = re.compile(r"\[([^\]]+)\]\((?!\w+:)([^)#\s]+)(#[^)]*)?\)")
LIST_MARKER = re.compile(r"(-|\d+\.) ")

# The tests of the examples read the words after a fence's language. MkDocs does not accept them.
FENCE_OPTIONS = re.compile(r"^(```\w+) .*", re.MULTILINE)


def on_config(config):
    """Derives the navigation from the index: its headings are parts, and its table rows are sections."""
    config.nav = [{"Home": INDEX}]
    index = (CHECKOUT / "docs" / INDEX).read_text(encoding="utf-8")
    for part in index.split("\n## ")[1:]:
        title, *lines = part.splitlines()
        rows = [line for line in lines if line.startswith("|") and LINK.search(line)]
        config.nav.append({title: [section(row) for row in rows]})


def section(row):
    """Lists the pages of a row. The index of a folder, such as formats, brings that folder's pages."""
    pages = []
    for title, target, _ in LINK.findall(row):
        path = resolve("docs/" + INDEX, target)
        pages.append({title: site_path(path)})
        if path.startswith("docs/") and path.endswith(INDEX):
            names = sorted(page.name for page in (CHECKOUT / path).parent.glob("*.md"))
            pages += [site_path(resolve(path, name)) for name in names if name != INDEX]
    return {row.split("|")[1].strip(): pages}


def on_files(files, config):
    for pattern in OUTSIDE_PAGES:
        for page in sorted(CHECKOUT.glob(pattern)):
            path = site_path(page.relative_to(CHECKOUT).as_posix())
            files.append(File.generated(config, path, abs_src_path=str(page)))


def on_page_markdown(markdown, page, config, files):
    """Points links at the site's pages. A link to another file of the repository becomes its path."""
    source = Path(page.file.abs_src_path).resolve().relative_to(CHECKOUT).as_posix()

    def rewrite(link):
        text, target, anchor = link.groups("")
        path = resolve(source, target)
        for candidate in (site_path(path), site_path(f"{path}/{INDEX}")):
            if files.get_file_from_path(candidate):
                folder = posixpath.dirname(page.file.src_uri) or "."
                return f"[{text}]({posixpath.relpath(candidate, folder)}{anchor})"
        if not (CHECKOUT / path).exists():
            LOG.warning("%s links to %s, which does not exist", source, target)
        return text if path in text else f"{text} (`{path}`)"

    markdown = FENCE_OPTIONS.sub(r"\1", markdown)
    return "\n".join(indent_lists(LINK.sub(rewrite, markdown).splitlines()))


def on_page_content(html, page, config, files):
    for prefix, boost in SEARCH_BOOSTS.items():
        if page.file.src_uri.startswith(prefix):
            page.meta["search"] = {"boost": boost}


def indent_lists(lines):
    """Indents the content of list items by four spaces, as Python-Markdown requires."""
    padding = ""
    is_fenced = False
    for line in lines:
        is_fenced ^= line.startswith("```")
        if line.startswith(" "):
            line = padding + line
        elif line:
            marker = None if is_fenced else LIST_MARKER.match(line)
            padding = " " * (4 - marker.end()) if marker else ""
        yield line


def resolve(page, target):
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), target))


def site_path(path):
    return path.removeprefix("docs/") if path.startswith("docs/") else OUTSIDE + path
